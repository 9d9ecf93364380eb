/** Reads an own property only. Users choose keys such as `constructor`, which the objects of a plan parsed from JSON inherit. */
export function lookup<T>(record: Readonly<Record<string, T>>, key: string): T | undefined {
  return Object.hasOwn(record, key) ? record[key] : undefined;
}
