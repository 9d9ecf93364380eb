import { isJsonObject, type JsonObject } from '@haptic/core/contract';
import { listAt, textAt, textOf } from '../fields.ts';

/** The label by which the Helm charts of the ingress controllers being replaced mark their objects. */
export const NAME_LABEL = 'app.kubernetes.io/name';
export const INSTANCE_LABEL = 'app.kubernetes.io/instance';
export const CHART_NAMES: ReadonlyMap<string | undefined, string> = new Map([
  ['ingress-nginx', 'ingress-nginx'],
  ['rke2-ingress-nginx', 'ingress-nginx'],
  ['haproxy-ingress', 'haproxy-ingress'],
  ['kubernetes-ingress', 'haproxytech'],
]);

/** The program or image of each controller. */
const PROGRAMS = {
  'ingress-nginx': /(?:^|\/)(?:nginx-ingress-controller|ingress-nginx\/controller(?:-chroot)?)(?:[:@]|$)/,
  'haproxy-ingress': /\/haproxy-ingress(?:[:@]|$)/,
  haproxytech: /haproxytech\/kubernetes-ingress(?:[:@]|$)/,
};

/** The ingress controller that a Deployment or DaemonSet runs, and its container. */
export function controllerIn(workload: object): { controller: string; container: JsonObject } | undefined {
  for (const container of listAt(workload, 'spec.template.spec.containers').filter(isJsonObject)) {
    const words = [textAt(container, 'image'), ...listAt(container, 'command'), listAt(container, 'args')[0]];
    for (const [controller, program] of Object.entries(PROGRAMS))
      if (words.some((word) => program.test(textOf(word)))) return { controller, container };
  }
  return undefined;
}
