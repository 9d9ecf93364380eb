/** Reads an own property only. Users choose names such as `constructor`, which a plan that came back from an agent would inherit. */
export function lookup<T>(record: Readonly<Record<string, T>>, key: string): T | undefined {
  return Object.hasOwn(record, key) ? record[key] : undefined;
}
