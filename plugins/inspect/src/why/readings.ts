import { ambiguousPaths, forwardedPath, sentPath } from '@haptic/routing';
import { searchValue } from './tables.ts';
import { answer, type Ending, type Trace } from './trace.ts';

const SWITCH =
  'the annotation haproxy-haptic.org/ambiguous-paths, or settings.ambiguousPaths, can allow such paths';

/** The path that a server gets. */
export function serverPath({ path, served }: Trace): string {
  return served.input.config.settings['forwardedTarget'] === 'normalised'
    ? forwardedPath(path)
    : sentPath(path);
}

/** Mirrors readings.lua: the answer to a path that servers may read as one with other guards. `tables` are those of a host with guards. */
export function ambiguousPath(trace: Trace, tables: readonly string[], path: string): Ending | undefined {
  const why = ambiguousPaths.PATTERN.test(serverPath(trace)) && objection(trace, tables, path);
  if (!why) return undefined;
  trace.hints.push(SWITCH);
  return answer(400, `the path is ambiguous: ${why}`);
}

function objection(trace: Trace, tables: readonly string[], path: string): string | undefined {
  const chosen = search(
    trace,
    tables.map((name) => `!${name}`),
    path,
  );
  if (chosen === undefined) return undefined;
  const own = tables.flatMap((name) => {
    const entry = trace.served.lookup('paths', `!${name}@${chosen.namespace}?`);
    return entry ? [entry.value.split('|')] : [];
  });
  const setting = trace.served.input.config.settings['ambiguousPaths'];
  const mode = chosen.mode || setting;
  if (!own.some(([, guarded]) => guarded) && chosen.mode !== 'refuse') return undefined;
  if (mode === 'allow' && setting === 'allow') return undefined;
  if (mode === 'refuse' && ambiguousPaths.REFUSED.test(forwardedPath(trace.path)))
    return 'the route takes no paths with ";", a backslash or escaped separators';
  const readings = ambiguousPaths.readingsOf(serverPath(trace));
  if (readings === undefined) return 'servers can read it in too many ways';
  for (const reading of mode === 'allow' ? [] : readings) {
    if (`${reading}/`.includes('/../')) return `servers can read it as ${reading}, with ".."`;
    const other = search(
      trace,
      own.map(([name]) => name!),
      reading,
    );
    const lacking =
      other?.value === chosen.value ? undefined : other?.needs.find((guard) => !chosen.has.includes(guard));
    if (lacking)
      return `servers can read it as ${reading}, which has another guard (${lacking.split(':')[0]})`;
  }
  trace.step('readings', `no reading of the path is refused: ${readings.slice(0, 4).join(', ')}`);
  return undefined;
}

function search(trace: Trace, tables: readonly string[], path: string) {
  for (const table of tables) {
    const value = searchValue(trace, table, path);
    if (value === undefined) continue;
    const [namespace, , mode, has = '', needs = ''] = value.split('|');
    return { value, namespace, mode, has: has.split(','), needs: needs.split(',').filter(Boolean) };
  }
  return undefined;
}
