import { anyHost, type Route, type Target } from '@haptic/routing';
import type { Model } from '../model.ts';

/** Gives each target a second, unencrypted backend for requests that arrived as plain HTTP. */
export function withPlainBackends(route: Route): Route {
  const targets = route.targets.map((target): Target => {
    if (target.to.kind !== 'backend') return target;
    const { backend } = target.to;
    const { tls: _, ...rest } = backend.features ?? {};
    const plainBackend = { ...backend, features: { protocol: 'http1' as const, ...rest } };
    return { ...target, features: { ...target.features, plainBackend } };
  });
  return { ...route, targets };
}

/**
 * Turns a route into a TCP proxy by moving it to a pseudo listener that gets no HTTP requests. The route compiler still
 * resolves port conflicts and the backend; the `annotations` library renders the TCP proxy.
 */
export function onTcpPort(route: Route, { backend: features, route: { allow, deny } = {} }: Model): Route {
  const tcp = { ...features!.tcp!, ...(allow && { allow }), ...(deny && { deny }) };
  const targets = route.targets.map(({ to, weight }) => ({
    weight,
    to:
      to.kind === 'backend'
        ? { ...to, backend: { ...to.backend, features: { ...features, protocol: 'http1' as const, tcp } } }
        : to,
  }));
  return {
    ...route,
    listener: { portKey: `tcp${tcp.port}`, host: anyHost, fallThrough: 'listener' },
    host: anyHost,
    path: { kind: 'prefix', value: '/' },
    targets,
  };
}
