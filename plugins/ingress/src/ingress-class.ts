import {
  describeRef,
  nearest,
  type KubeObject,
  type Log,
  type ObjectInterest,
  type ReachableKind,
  type Served,
  type StoreView,
} from '@haptic/core/contract';
import { Input, lastResult, ListInput, perObject } from '@haptic/collections';
import { objectRef, quoted } from '@haptic/routing';
import { namedServices } from './named-services.ts';

const DEFAULT_CLASS = 'ingressclass.kubernetes.io/is-default-class';
const LEGACY_CLASS = 'kubernetes.io/ingress.class';
const HAPROXYTECH_CLASS = 'haproxy.org/ingress.class';
/** The class that the chart creates. */
const USUAL_CLASS = 'haptic';

export interface ClassOptions {
  /** `spec.controller` of the IngressClasses whose Ingresses are served. */
  readonly controllerName: string;
  /** Serve Ingresses without a class where there is no IngressClass at all, and those of the class `haptic` where none is ours. */
  readonly serveWithoutClasses: boolean;
  readonly shadowClasses?: readonly string[];
  readonly adoptClasses?: readonly string[];
}

/** How an Ingress of another controller's class is served: beside that controller, or in its place. */
type Takeover = 'shadow' | 'adopt';

/** Why an Ingress is not served. */
export interface Refusal {
  readonly reason: 'ClassMissing' | 'ClassForeign';
  readonly message: string;
}

/** The IngressClasses of a view: they decide which Ingresses this controller serves. */
export class IngressClasses {
  readonly #controllerName: string;
  /** Controllers by the name of their class. */
  readonly #controllers: ReadonlyMap<string, string>;
  /** Controllers of default classes. */
  readonly #defaults: readonly string[];
  /** Other controllers' classes that HAPTIC serves, by name. The empty name stands for Ingresses without a class. */
  readonly #takeovers = new Map<unknown, Takeover>();

  constructor(objects: readonly KubeObject[], options: ClassOptions) {
    const { controllerName, serveWithoutClasses, shadowClasses = [], adoptClasses = [] } = options;
    const isDefault = ({ metadata }: KubeObject): boolean => metadata.annotations?.[DEFAULT_CLASS] === 'true';
    this.#controllerName = controllerName;
    const controllers = new Map(objects.map((object) => [object.metadata.name, controllerOf(object)]));
    const isImplied = serveWithoutClasses && ![...controllers.values()].includes(controllerName);
    if (isImplied && !controllers.has(USUAL_CLASS)) controllers.set(USUAL_CLASS, controllerName);
    this.#controllers = controllers;
    this.#defaults =
      objects.length === 0 && serveWithoutClasses
        ? [controllerName]
        : objects.filter(isDefault).map(controllerOf);
    const withDefault = (names: readonly string[]): readonly string[] =>
      objects.some((object) => isDefault(object) && names.includes(object.metadata.name))
        ? [...names, '']
        : names;
    for (const name of withDefault(shadowClasses)) this.#takeovers.set(name, 'shadow');
    for (const name of withDefault(adoptClasses)) this.#takeovers.set(name, 'adopt');
  }

  /** A cache key: IngressClass sets with the same key select the same Ingresses. */
  get key(): string {
    const classes = [...this.#controllers].map((entry) => JSON.stringify(entry));
    return JSON.stringify([classes.toSorted(), this.#defaults.toSorted(), [...this.#takeovers]]);
  }

  /** Whether this controller serves the Ingress. */
  isOwn(ingress: KubeObject): boolean {
    return this.#hasOwnClass(ingress) || this.takeover(ingress) !== undefined;
  }

  takeover(ingress: KubeObject): Takeover | undefined {
    return this.#hasOwnClass(ingress) ? undefined : this.#takeovers.get(this.#classOf(ingress) ?? '');
  }

  /** The Ingress's class. Falls back to haproxytech's class annotation, but only if that names a class that this controller serves. */
  #classOf(ingress: KubeObject): unknown {
    const name = ingress.metadata.annotations?.[HAPROXYTECH_CLASS];
    const isServed =
      name && (this.#controllers.get(name) === this.#controllerName || this.#takeovers.has(name));
    return classOf(ingress) ?? (isServed ? name : undefined);
  }

  /** Whether the Ingress has one of our classes: by `spec.ingressClassName`, the legacy annotation, or the default class. */
  #hasOwnClass(ingress: KubeObject): boolean {
    const name = this.#classOf(ingress);
    return name === undefined
      ? this.#defaults.includes(this.#controllerName)
      : typeof name === 'string' && this.#controllers.get(name) === this.#controllerName;
  }

  /**
   * Whether the Ingress was probably meant for this controller, but no controller serves it: its class looks like a
   * misspelling of ours, or it has none and there is no other controller. Otherwise it is assumed to belong to a
   * controller that does not use IngressClasses.
   */
  isLost(ingress: KubeObject): boolean {
    const name = classOf(ingress);
    const own = [...this.#controllers].filter(([, controller]) => controller === this.#controllerName);
    if (name === undefined) {
      return this.#defaults.length === 0 && own.length > 0 && own.length === this.#controllers.size;
    }
    const names = own.map(([known]) => known);
    return typeof name === 'string' && !this.#controllers.has(name) && nearest(name, names) !== undefined;
  }

  /** Explains why this controller does not serve an Ingress, and how to fix that. */
  refusal(ingress: KubeObject): Refusal {
    const name = classOf(ingress);
    const shown = quoted(String(name));
    const controller = this.#controllers.get(String(name));
    if (name === undefined) {
      const message = `not served: it names no class, and no class of this controller is the default; ${this.#advice()}`;
      return { reason: 'ClassMissing', message };
    }
    if (controller === undefined) {
      const message = `not served: there is no IngressClass ${shown}; ${this.#advice(` ${shown}`)}`;
      return { reason: 'ClassMissing', message };
    }
    const message = `not served: its class ${shown} belongs to controller ${quoted(controller)}; ${this.#advice()}`;
    return { reason: 'ClassForeign', message };
  }

  #advice(missing = ''): string {
    const own = [...this.#controllers].find(([, controller]) => controller === this.#controllerName);
    return own === undefined
      ? `add an IngressClass${missing} with spec.controller ${quoted(this.#controllerName)}`
      : `for this controller, set spec.ingressClassName to ${quoted(own[0])}`;
  }
}

/**
 * Drops Ingresses of other controllers on arrival, which is logged once for each class. Those probably meant for this
 * controller (see `isLost`) are kept, so that they get a warning.
 */
export function ingressInterest(options: ClassOptions, log: Pick<Log, 'info'>): ObjectInterest {
  const apiVersion = 'networking.k8s.io/v1';
  const logged = new Set<string>();
  const logOnce = (object: KubeObject, { reason, message }: Refusal): void => {
    const cause = JSON.stringify([reason, classOf(object)]);
    if (logged.has(cause)) return;
    logged.add(cause);
    log.info(
      { reason, why: message },
      `${describeRef(objectRef(object))}: ${reason}; logged once for this class`,
    );
  };
  return {
    apiVersion,
    resources: 'ingresses',
    services: namedServices,
    own: {
      by: { apiVersion, resources: 'ingressclasses' },
      rule(objects) {
        const classes = new IngressClasses(objects, options);
        return {
          key: classes.key,
          isForeign: (object) => classes.takeover(object) === 'shadow',
          keep(object) {
            if (classes.isOwn(object) || classes.isLost(object)) return true;
            logOnce(object, classes.refusal(object));
            return false;
          },
        };
      },
    },
  };
}

const NOTHING: Served = { objects: [], unavailable: [] };

/** The Ingresses whose status gets the addresses of HAProxy. */
export function reachableIngresses(options: ClassOptions): ReachableKind {
  return {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'Ingress',
    resources: 'ingresses',
    served: perObject(servedBy(options)),
  };
}

function servedBy(options: ClassOptions): (view: StoreView) => Served {
  const [all, classes] = [new ListInput<KubeObject>(), new Input<IngressClasses>()];
  const classesOf = lastResult((objects: readonly KubeObject[]) => new IngressClasses(objects, options));
  const isOwn = (object: KubeObject): boolean =>
    classes.value.isOwn(object) && classes.value.takeover(object) !== 'shadow';
  const own = all.filter(isOwn);
  const adopted = own.filter((object) => classes.value.takeover(object) === 'adopt');
  return (view) => {
    if (!view.watches.includes('ingresses')) return NOTHING;
    classes.set(classesOf(view.watch('ingressclasses').list()));
    all.set(view.watch('ingresses').list());
    return {
      objects: own.toArray(),
      ...(adopted.toArray().length > 0 && { adopted: new Set(adopted.toArray()) }),
      unavailable: view.watch('ingresses').unavailable().filter(isOwn),
    };
  };
}

/** The class that the Ingress names. A value other than text is a mistake of the user. */
export function classOf(ingress: KubeObject): unknown {
  return memberOf(ingress['spec'], 'ingressClassName') ?? ingress.metadata.annotations?.[LEGACY_CLASS];
}

function controllerOf(ingressClass: KubeObject): string {
  const controller = memberOf(ingressClass['spec'], 'controller');
  return typeof controller === 'string' ? controller : '';
}

/** Reads a property of an unvalidated value. Returns undefined for null too. */
function memberOf(value: unknown, key: string): unknown {
  if (typeof value !== 'object' || value === null || !Object.hasOwn(value, key)) return undefined;
  return (value as Readonly<Record<string, unknown>>)[key] ?? undefined;
}
