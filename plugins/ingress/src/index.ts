import {
  definePlugin,
  OBJECT_CHECKS,
  OBJECT_INTERESTS,
  REACHABLE_KINDS,
  SECURITY_FIELDS,
  TEMPLATE_NAMES,
} from '@haptic/core/contract';
import { joined, listCopier } from '@haptic/collections';
import { ROUTES } from '@haptic/routing';
import { z } from 'zod';
import { DeclaredNames } from './annotations/declared-names.ts';
import { ingressCheck } from './ingress-check.ts';
import { ingressInterest, reachableIngresses } from './ingress-class.ts';
import { IngressReader } from './model.ts';

export * from './annotations/index.ts';
export { classOf } from './ingress-class.ts';
export { readIngress, type IngressSpec } from './ingress-object.ts';
export { IngressReader } from './model.ts';
export * from './nginx-snippets/index.ts';
export type { IngressModel } from './served-ingress.ts';

/** Translates Ingresses (networking.k8s.io/v1) into routes. */
export default definePlugin({
  name: 'ingress',
  apiVersion: 1,
  options: z.strictObject({
    /** `spec.controller` of the IngressClasses whose Ingresses are served. */
    controllerName: z.string().min(1).default('haproxy-haptic.org/ingress-controller'),
    /** Serve Ingresses without a class if no IngressClass exists at all, as is common with local manifest folders. */
    serveWithoutClasses: z.boolean().default(false),
    /** Classes to serve in parallel with their own controller, without writing status or validating. `''` means no class. */
    shadowClasses: z.array(z.string()).default([]),
    /** Classes to take over from their own controller. Wins over `shadowClasses`. */
    adoptClasses: z.array(z.string()).default([]),
  }),
  after: ['routing'],
  setup(context, options) {
    const reader = new IngressReader(options);
    context.use(ROUTES).add({
      name: 'ingress',
      routes(input) {
        const { routes, unavailable, ingresses: _, ...rest } = reader.lists(input);
        return { routes: joined([routes, unavailable]), ...rest };
      },
    });
    context.tryUse(OBJECT_CHECKS)?.add(ingressCheck);
    context.tryUse(SECURITY_FIELDS)?.add({
      apiVersion: 'networking.k8s.io/v1',
      kind: 'Ingress',
      fields: ({ spec }) => (spec as { readonly tls?: unknown } | null | undefined)?.tls,
    });
    context.tryUse(OBJECT_INTERESTS)?.add(ingressInterest(options, context.log));
    const declared = new DeclaredNames();
    context.hooks.merge.tap(context.name, (config) => {
      if (declared.learn(config)) context.tryUse(OBJECT_INTERESTS)?.namesChanged?.();
      return config;
    });
    for (const interest of declared.interests()) context.tryUse(OBJECT_INTERESTS)?.add(interest);
    for (const fields of declared.securityFields()) context.tryUse(SECURITY_FIELDS)?.add(fields);
    context.tryUse(REACHABLE_KINDS)?.add(reachableIngresses(options));
    const withCopies = listCopier();
    context.use(TEMPLATE_NAMES).global({
      name: 'ingress',
      doc: 'The Ingresses of this controller.',
      members: [
        {
          name: 'ingresses',
          doc: '`{namespace, name, object, annotations, hosts, tls, routes}` each, by namespace and name.',
        },
      ],
      build: (input) => withCopies({ ingresses: reader.lists(input).ingresses }),
    });
  },
});
