import { parse } from 'yaml';

const parsed = new Map<string, unknown>();

/** Parses YAML that many tests read, such as a library, once in each process. Every caller gets its own copy. */
export function parseOnce(text: string, version: '1.1' | '1.2' = '1.2'): unknown {
  const key = version + text;
  if (!parsed.has(key)) parsed.set(key, parse(text, { version }));
  return structuredClone(parsed.get(key));
}
