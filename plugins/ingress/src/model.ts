import { Refused, type GlobalInput, type KubeObject, type WatchView } from '@haptic/core/contract';
import {
  anyHost,
  objectRef,
  sameItems,
  type CertificateClaim,
  type HostTls,
  type Listener,
  type Route,
  type RouteWarning,
} from '@haptic/routing';
import { z } from 'zod';
import { Annotator } from './annotations/annotator.ts';
import type { PlainIngress } from './annotations/readings.ts';
import { certificateClaims } from './certificate-claims.ts';
import { changedNames } from './changed-names.ts';
import { Destinations, unavailableDestinations } from './destination.ts';
import { IngressClasses, type ClassOptions } from './ingress-class.ts';
import { readIngress, type IngressBackend, type IngressSpec } from './ingress-object.ts';
import { translate } from './translate.ts';
import { withAnnotations, type IngressModel, type ServedIngress } from './with-annotations.ts';

/** The Ingresses of this controller. Unchanged ones are the same objects as in the last render. */
export interface IngressModels {
  readonly ingresses: readonly IngressModel[];
  /** Routes of quarantined Ingresses, which answer 503. Templates do not see these Ingresses. */
  readonly unavailable: readonly Route[];
  readonly listeners: readonly Listener[];
  readonly warnings: readonly RouteWarning[];
  readonly certificates: readonly CertificateClaim[];
  readonly hostTls: readonly HostTls[];
}

/** The translation of an Ingress, and its inputs. */
interface Kept extends ServedIngress {
  readonly listeners: readonly Listener[];
  readonly externalNames: boolean;
  /** The Services at the last render. If they are the same object, nothing has to be compared. */
  watch: WatchView;
  /** The Services of the backends. */
  readonly services: readonly (KubeObject | undefined)[];
  /** The resolved backends as JSON. The Ingress is translated again when they change. */
  readonly resolved: string;
}

/** What the translation of an Ingress depends on, besides the Ingress. */
type Surroundings = Pick<Kept, 'listeners' | 'watch' | 'externalNames'>;

const settingsSchema = z.object({ listeners: z.array(z.string()).default([]) }).default({ listeners: [] });

/** Translates Ingresses into routes and the model for templates. Caches translations of unchanged Ingresses. */
export class IngressReader {
  readonly #options: ClassOptions;
  readonly #kept = new WeakMap<KubeObject, Kept>();
  readonly #unavailable = new WeakMap<
    KubeObject,
    Pick<Kept, 'listeners'> & { readonly routes: readonly Route[] }
  >();
  /** By settings. */
  readonly #annotators = new WeakMap<object, { readonly config: object; readonly annotator: Annotator }>();
  #listeners: readonly Listener[] = [];
  #services: WatchView | undefined;
  #last: { readonly input: GlobalInput; readonly models: IngressModels } | undefined;

  constructor(options: ClassOptions) {
    this.#options = options;
  }

  /** Called twice in each render, for the routes and for the template global; the second call returns the same result. */
  read(input: GlobalInput): IngressModels {
    if (this.#last === undefined || !hasSameIngresses(input, this.#last.input)) {
      this.#last = { input, models: this.#read(input) };
    }
    return this.#last.models;
  }

  #read(input: GlobalInput): IngressModels {
    const { view, settings } = input;
    const listeners = this.#listenersOf(settings['ingress']);
    // Only the library "ingress" watches them.
    if (!view.watches.includes('ingresses'))
      return { ingresses: [], unavailable: [], listeners, warnings: [], certificates: [], hostTls: [] };
    const classes = new IngressClasses(view.watch('ingressclasses').list(), this.#options);
    const from = {
      listeners,
      watch: view.watch('services'),
      externalNames: settings['externalNames'] === true,
    };
    const former = this.#services;
    const changed = changedNames([from.watch], [former]);
    this.#services = from.watch;
    const isUntouched = ({ watch, services }: Kept): boolean =>
      watch === former &&
      services.every((service) => service && changed?.has(service.metadata.name) === false);
    const own: (PlainIngress & { readonly plain: ServedIngress })[] = [];
    const warnings: RouteWarning[] = [];
    for (const object of view.watch('ingresses').list()) {
      if (!classes.isOwn(object)) {
        warnings.push({ object: objectRef(object), ...classes.refusal(object) });
        continue;
      }
      const read = readIngress(object);
      if (read.problem !== undefined) {
        warnings.push({ object: objectRef(object), reason: 'IngressInvalid', message: read.problem });
        continue;
      }
      const plain = this.#model(object, read.spec, from, isUntouched);
      own.push({
        object,
        spec: read.spec,
        routes: plain.model.routes,
        listeners,
        isQuarantined: false,
        plain,
      });
    }
    const held = view
      .watch('ingresses')
      .unavailable()
      .flatMap((object): PlainIngress[] => {
        const { spec } = readIngress(object);
        if (spec === undefined || !classes.isOwn(object)) return [];
        return [
          {
            object,
            spec,
            routes: this.#unavailableRoutes(object, spec, listeners),
            listeners,
            isQuarantined: true,
          },
        ];
      });
    const annotated = this.#annotator(input).apply([...own, ...held], view);
    const served = own.map(({ plain, spec }, index) =>
      annotated[index] ? withAnnotations(plain, spec, annotated[index]) : plain,
    );
    return {
      ingresses: served.map(({ model }) => model),
      unavailable: held.flatMap(({ routes }, index) => annotated[own.length + index]?.routes ?? routes),
      listeners,
      warnings: [...warnings, ...served.flatMap((one) => one.warnings)],
      certificates: served.flatMap(({ certificates }) => certificates),
      hostTls: annotated.flatMap((one) => one?.hostTls ?? []),
    };
  }

  #annotator(input: GlobalInput): Annotator {
    const { config, settings } = input;
    if (this.#annotators.get(settings)?.config !== config) {
      this.#annotators.set(settings, { config, annotator: new Annotator(input) });
    }
    return this.#annotators.get(settings)!.annotator;
  }

  #unavailableRoutes(
    object: KubeObject,
    spec: IngressSpec,
    listeners: readonly Listener[],
  ): readonly Route[] {
    const kept = this.#unavailable.get(object);
    if (kept?.listeners === listeners) return kept.routes;
    const { routes } = translate(object, spec, listeners, unavailableDestinations);
    this.#unavailable.set(object, { listeners, routes });
    return routes;
  }

  #model(
    object: KubeObject,
    spec: IngressSpec,
    from: Surroundings,
    isUntouched: (kept: Kept) => boolean,
  ): Kept {
    const kept = this.#kept.get(object);
    const isSame = kept?.listeners === from.listeners && kept.externalNames === from.externalNames;
    const before = isSame ? kept : undefined;
    if (before !== undefined && isUntouched(before)) before.watch = from.watch;
    if (before?.watch === from.watch) return before;
    const now = translated(object, spec, from, before);
    this.#kept.set(object, now);
    return now;
  }

  /** Returns the same list while the settings are equal. */
  #listenersOf(settings: unknown): readonly Listener[] {
    const parsed = settingsSchema.safeParse(settings);
    if (!parsed.success) {
      throw new Refused([
        { where: 'settings.ingress.listeners', message: 'expected a list of port keys such as ["i80"]' },
      ]);
    }
    const { listeners: keys } = parsed.data;
    const same =
      keys.length === this.#listeners.length &&
      keys.every((key, index) => key === this.#listeners[index]?.portKey);
    if (!same) {
      this.#listeners = keys.map((portKey) => {
        return Object.freeze({ portKey, host: anyHost, fallThrough: 'namespace' as const });
      });
    }
    return this.#listeners;
  }
}

/** Whether two renders differ at most in EndpointSlices, which change most often and which routes do not depend on. */
function hasSameIngresses({ view, config, settings }: GlobalInput, other: GlobalInput): boolean {
  if (settings !== other.settings || config !== other.config || !sameItems(view.watches, other.view.watches))
    return false;
  return view.watches.every(
    (name) => name === 'endpointslices' || view.watch(name) === other.view.watch(name),
  );
}

const backendLists = new WeakMap<IngressSpec, readonly IngressBackend[]>();

function backendsOf(spec: IngressSpec): readonly IngressBackend[] {
  let backends = backendLists.get(spec);
  if (backends === undefined) {
    const paths = (spec.rules ?? []).flatMap(({ http }) => http?.paths ?? []);
    backends = [
      ...paths.map(({ backend }) => backend),
      ...(spec.defaultBackend ? [spec.defaultBackend] : []),
    ];
    backendLists.set(spec, backends);
  }
  return backends;
}

/** Translates an Ingress, unless its Services resolve to the same backends as before. */
function translated(
  object: KubeObject,
  spec: IngressSpec,
  from: Surroundings,
  before: Kept | undefined,
): Kept {
  const { watch, listeners } = from;
  const namespace = object.metadata.namespace ?? '';
  const backends = backendsOf(spec);
  const services = backends.map(({ service }) => (service ? watch.get(namespace, service.name) : undefined));
  if (before !== undefined && sameItems(before.services, services)) return { ...before, watch };
  const destinations = new Destinations(namespace, watch, from.externalNames);
  const resolved = JSON.stringify(backends.map((backend) => destinations.resolve(backend)));
  if (before?.resolved === resolved) return { ...before, watch, services };
  return { ...from, services, resolved, ...modelOf(object, spec, listeners, destinations) };
}

function modelOf(
  object: KubeObject,
  spec: IngressSpec,
  listeners: readonly Listener[],
  destinations: Destinations,
): ServedIngress {
  const { routes, warnings } = translate(object, spec, listeners, destinations);
  const { namespace = '', name, annotations = {} } = object.metadata;
  const hosts = [...new Set((spec.rules ?? []).flatMap(({ host }) => host ?? []))];
  const tls = (spec.tls ?? []).map(({ hosts, secretName }) => {
    return { hosts: hosts ?? [], secretName: secretName ?? '' };
  });
  const model = { namespace, name, object, annotations, hosts, tls, routes };
  return { model, warnings, certificates: certificateClaims(object, spec) };
}
