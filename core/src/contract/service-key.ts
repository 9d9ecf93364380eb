/** The key of a service. One plugin provides the service, and other plugins use it without importing that plugin. */
export interface ServiceKey<T> {
  readonly name: string;
  /** A phantom field that carries the service's type. It is never set. */
  readonly _type?: T;
}

/** Keys with equal names are equal, so a plugin may create its own copy. */
export function serviceKey<T>(name: string): ServiceKey<T> {
  return Object.freeze({ name });
}
