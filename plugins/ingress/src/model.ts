import { Refused, type GlobalInput, type KubeObject } from '@haptic/core/contract';
import {
  Input,
  lastResult,
  ListInput,
  NONE,
  optionalWatch,
  orEqual,
  perStore,
  WatchInput,
  type List,
} from '@haptic/collections';
import {
  anyHost,
  objectRef,
  type CertificateClaim,
  type HostTls,
  type Listener,
  type Route,
  type RouteWarning,
} from '@haptic/routing';
import { z } from 'zod';
import { Annotator } from './annotations/annotator.ts';
import type { PlainIngress } from './annotations/readings.ts';
import { Destinations, unavailableDestinations } from './destination.ts';
import { IngressClasses, type ClassOptions } from './ingress-class.ts';
import { readIngress } from './ingress-object.ts';
import { servedIngress, type IngressModel } from './served-ingress.ts';
import { translate } from './translate.ts';

/** The Ingresses of this controller. Unchanged ones are the same objects as in the last render. */
export interface IngressModels {
  readonly ingresses: readonly IngressModel[];
  readonly routes: readonly Route[];
  /** Routes of quarantined Ingresses, which answer 503. Templates do not see these Ingresses. */
  readonly unavailable: readonly Route[];
  readonly listeners: readonly Listener[];
  readonly warnings: readonly RouteWarning[];
  readonly certificates: readonly CertificateClaim[];
  readonly hostTls: readonly HostTls[];
}

type ModelLists = Omit<IngressModels, 'ingresses'> & { readonly ingresses: List<IngressModel> };

const settingsSchema = z.object({ listeners: z.array(z.string()).default([]) }).default({ listeners: [] });

/** Translates Ingresses into routes and the model for templates. */
export class IngressReader {
  readonly #listsOf: (view: GlobalInput['view']) => IngressLists;

  constructor(options: ClassOptions) {
    this.#listsOf = perStore(() => new IngressLists(options));
  }

  read(input: GlobalInput): IngressModels {
    const lists = this.lists(input);
    return { ...lists, ingresses: lists.ingresses.toArray() };
  }

  /** Like `read`, but `ingresses` is a lazy `List`, computed only if it is read. Read it before the next call, which changes it. */
  lists(input: GlobalInput): ModelLists {
    return this.#listsOf(input.view).read(input);
  }
}

/** The incrementally updated lists derived from the Ingresses of one object store. */
class IngressLists {
  readonly #options: ClassOptions;
  readonly #objects = new ListInput<KubeObject>();
  readonly #quarantined = new ListInput<KubeObject>();
  readonly #services = new WatchInput<KubeObject>();
  readonly #classes = new Input<IngressClasses>();
  readonly #listeners = new Input<readonly Listener[]>();
  readonly #externalNames = new Input<boolean>();
  readonly #listenersOf = lastResult(listenersOf);
  readonly #classesOf = lastResult(
    (objects: readonly KubeObject[]) => new IngressClasses(objects, this.#options),
  );

  readonly #refusals = this.#objects.map((object) => refusalOf(object, this.#classes.value));
  readonly #plain = this.#translated(this.#objects, false).concat(this.#translated(this.#quarantined, true));
  /** Cached per configuration, because renders alternate between the serving one and one under validation. */
  readonly #annotated = new WeakMap<object, ReturnType<typeof annotatedLists>>();

  constructor(options: ClassOptions) {
    this.#options = options;
  }

  read(input: GlobalInput): ModelLists {
    const { view, config, settings } = input;
    this.#listeners.setUnlessEqual(this.#listenersOf(settings['ingress']));
    const listeners = this.#listeners.value;
    // This watch exists only if the template library "ingress" is enabled.
    const ingresses = optionalWatch(view, 'ingresses');
    if (ingresses === undefined) return { ...NOTHING, listeners };
    this.#objects.set(ingresses.list());
    this.#quarantined.set(ingresses.unavailable());
    this.#services.set(view.watch('services'));
    this.#classes.set(this.#classesOf(view.watch('ingressclasses').list()));
    this.#externalNames.set(settings['externalNames'] === true);
    if (this.#annotated.get(config)?.settings !== settings)
      this.#annotated.set(config, annotatedLists(this.#plain, this.#refusals, input));
    const lists = this.#annotated.get(config)!;
    lists.annotator.setView(view);
    return {
      listeners,
      ingresses: lists.ingresses,
      routes: lists.routes.toArray(),
      unavailable: lists.unavailable.toArray(),
      warnings: lists.warnings.toArray(),
      certificates: lists.certificates.toArray(),
      hostTls: lists.hostTls.toArray(),
    };
  }

  #translated(objects: List<KubeObject>, isQuarantined: boolean): List<PlainIngress> {
    return objects
      .filter((object) => this.#classes.value.isOwn(object))
      .map<PlainIngress>((object, before) => {
        const { spec } = readIngress(object);
        if (spec === undefined) return undefined;
        const listeners = this.#listeners.value;
        const destinations = isQuarantined
          ? unavailableDestinations
          : new Destinations(object.metadata.namespace ?? '', this.#services, this.#externalNames.value);
        const { routes, warnings } = translate(object, spec, listeners, destinations);
        // Reuse the previous result if it is equal: most Service changes do not affect the routes.
        return orEqual(
          { object, spec, listeners, isQuarantined, routes, warnings },
          before?.listeners === listeners ? before : undefined,
        );
      });
  }
}

const NOTHING = {
  ingresses: new ListInput<IngressModel>(),
  routes: NONE,
  unavailable: NONE,
  warnings: NONE,
  certificates: NONE,
  hostTls: NONE,
};

/** The lists that depend on the annotations that a configuration declares. */
function annotatedLists(plain: List<PlainIngress>, refusals: List<RouteWarning>, input: GlobalInput) {
  const annotator = new Annotator(plain, input);
  const all = annotator.ingresses;
  const served = all.map((one) => (one.plain.isQuarantined ? undefined : servedIngress(one)));
  return {
    settings: input.settings,
    annotator,
    ingresses: served.map(({ model }) => model),
    routes: served.flatMap(({ model }) => model.routes),
    unavailable: all.flatMap((one) => (one.plain.isQuarantined ? one.routes : NONE)),
    warnings: refusals.concat(served.flatMap(({ warnings }) => warnings)),
    certificates: served.flatMap(({ certificates }) => certificates),
    hostTls: all.flatMap(({ hostTls }) => hostTls),
  };
}

function refusalOf(object: KubeObject, classes: IngressClasses): RouteWarning | undefined {
  if (!classes.isOwn(object)) return { object: objectRef(object), ...classes.refusal(object) };
  const { problem: message } = readIngress(object);
  return message === undefined ? undefined : { object: objectRef(object), reason: 'IngressInvalid', message };
}

function listenersOf(settings: unknown): readonly Listener[] {
  const parsed = settingsSchema.safeParse(settings);
  if (!parsed.success) {
    throw new Refused([
      { where: 'settings.ingress.listeners', message: 'expected a list of port keys such as ["i80"]' },
    ]);
  }
  return parsed.data.listeners.map((portKey) =>
    Object.freeze({ portKey, host: anyHost, fallThrough: 'namespace' }),
  );
}
