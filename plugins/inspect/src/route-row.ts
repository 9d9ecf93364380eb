export interface TargetRow {
  /** `default/shop:80`, `503` or `301 redirect`. */
  readonly to: string;
  readonly percent: number;
  /** The backend's name in HAProxy. */
  readonly backend?: string;
  /** The number of endpoints that take new requests. Absent for targets such as redirects and ExternalName Services. */
  readonly ready?: number;
}

export interface RouteRow {
  readonly listener: string;
  readonly host: string;
  readonly path: string;
  readonly conditions: readonly string[];
  readonly targets: readonly TargetRow[];
  /** Feature names only; `haptic why` shows their values. */
  readonly features: readonly string[];
  readonly object: string;
  readonly rule: number;
}
