/** `error`: requests fail, or changes do not arrive. `warning`: something is not served as written. `note`: probably meant so. */
export const SEVERITIES = ['error', 'warning', 'note'] as const;

export interface Diagnosis {
  readonly severity: (typeof SEVERITIES)[number];
  /** A CamelCase reason, as in Kubernetes Events. */
  readonly reason: string;
  /** An object, a pod, a file or a part of the controller. */
  readonly subject: string;
  readonly message: string;
  /** The suggested fix. */
  readonly next: string;
  /** The first few routes that it affects, as host and path. */
  readonly routes?: readonly string[];
  /** The number of all routes that it affects. */
  readonly routeCount?: number;
}

export const CHECK_SERVERS =
  'check that the pods listen on the targetPort of the Service, and that no NetworkPolicy keeps HAProxy out';
