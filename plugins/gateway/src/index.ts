import {
  definePlugin,
  OBJECT_CHECKS,
  OBJECT_INTERESTS,
  PREVIEWS,
  SECURITY_FIELDS,
  TEMPLATE_NAMES,
} from '@haptic/core/contract';
import { PUBLICATIONS } from '@haptic/publish';
import { COMPILATIONS, LAST_GOOD_CERTIFICATES, ROUTES } from '@haptic/routing';
import { z } from 'zod';
import { objectChecks } from './api/checks.ts';
import { routeInterests } from './api/route-interests.ts';
import { securityFields } from './api/security-fields.ts';
import { resourcesOf } from './gateways/service.ts';
import { gatewayGlobal } from './haproxy/global.ts';
import { sourcePorts } from './haproxy/source-ports.ts';
import { ModelReader } from './model.ts';
import { authorityInterests } from './policies/authority-interests.ts';
import { policyInterest } from './policies/policy-spec.ts';
import { Statuses } from './status/statuses.ts';

export { POLICY_KIND, routePolicySpec } from './policies/policy-spec.ts';

/**
 * Translates the objects of Gateway API into routes, listeners, Services and statuses. It is idle without the template
 * library "gateway".
 */
export default definePlugin({
  name: 'gateway',
  apiVersion: 1,
  options: z.strictObject({
    /** Serve Gateways of the class `haptic` even without such a GatewayClass, as is common with local manifest folders. */
    serveWithoutClasses: z.boolean().default(false),
  }),
  after: ['routing'],
  setup(context, { serveWithoutClasses }) {
    const checks = context.tryUse(OBJECT_CHECKS);
    const reader = new ModelReader({
      impliedClass: serveWithoutClasses ? 'haptic' : undefined,
      isUnchecked: checks !== undefined,
      lastGood: context.tryUse(LAST_GOOD_CERTIFICATES),
    });
    context.use(ROUTES).add({
      name: 'gateway',
      ports(input) {
        const model = reader.read(input);
        return model ? sourcePorts(model) : [];
      },
      routes(input) {
        const {
          routes = [],
          listeners = [],
          warnings = [],
          hasScopes = false,
          clients,
        } = reader.read(input) ?? {};
        return { routes, listeners, warnings, hasScopes, proxies: clients?.proxies ?? [] };
      },
    });
    context.use(TEMPLATE_NAMES).global(gatewayGlobal(reader));
    for (const check of objectChecks) checks?.add(check);
    for (const fields of securityFields) context.tryUse(SECURITY_FIELDS)?.add(fields);
    for (const interest of [policyInterest, ...routeInterests, ...authorityInterests])
      context.tryUse(OBJECT_INTERESTS)?.add(interest);
    const previews = context.tryUse(PREVIEWS);
    const compilations = context.tryUse(COMPILATIONS);
    const statuses = new Statuses();
    context.tryUse(PUBLICATIONS)?.add({
      statuses(input) {
        // `reader` caches its result per view object, so pass the same view that the render used, to avoid translating again.
        const rendered = previews?.asRendered(input) ?? input;
        const model = reader.read(rendered);
        return model ? statuses.of(model, compilations?.shadowedOf(rendered)) : [];
      },
      resources(input) {
        const topology = reader.withServices(input);
        return topology?.gateways.flatMap((gateway) => resourcesOf(gateway, topology.sockets, topology));
      },
    });
  },
});
