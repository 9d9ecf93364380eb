import { describeRef, type QuarantinedObject } from '@haptic/core/contract';
import { describeVerdict } from '../describe-verdict.ts';
import type { ServedRoute } from '@haptic/routing';
import type { Terminal } from '../terminal.ts';
import type { AppliedChange, RefusedChange, Reporter } from './reporter.ts';

/** Width of the first word of each line. */
const COLUMN = 8;

/** What is served instead of a quarantined object. */
const INSTEAD: Readonly<Record<QuarantinedObject['instead'], string>> = {
  accepted: 'it is served as it was before',
  unavailable: 'its routes answer 503',
  nothing: 'nothing of it is served',
};

const RELEASES = { mended: 'which is fixed', deleted: 'which is gone' } as const;

const MOST_ROUTES = 20;
const MOST_LISTED = 3;

export function textReporter(terminal: Terminal): Reporter {
  const { out, style } = terminal;
  return {
    starting: () => out('starting the controller, an agent and HAProxy …'),
    serving({ url, page, haproxyVersion, routes }) {
      out(`${style('good', 'serving')} ${style('strong', url)} with HAProxy ${haproxyVersion}`);
      for (const line of routeLines(routes)) out(line);
      if (page !== undefined) out(`page: ${page}`);
      for (const line of hints(url, routes)) out(line);
    },
    secured: (urls) => out(`${style('good', 'https'.padEnd(COLUMN))} ${listed(urls)}`),
    // A failed apply is not printed here, because the log already reports it.
    applied: (change) => (tookIt(change) ? out(appliedLine(change, terminal)) : undefined),
    refused: (change) => refusedLines(change, terminal).forEach((line) => out(line)),
    held: (held) => heldLines(held, terminal).forEach((line) => out(line)),
    released: ({ object, because }) =>
      out(`${style('good', 'released'.padEnd(COLUMN))} ${describeRef(object)}, ${RELEASES[because]}`),
    request: (line) => out(line),
    stopping: () => out('stopping …'),
  };
}

function routeLines(routes: readonly ServedRoute[]): string[] {
  if (routes.length === 0) return ['  no routes yet: add an Ingress to the folder of resources'];
  const shown = routes
    .slice(0, MOST_ROUTES)
    .map(({ host, path, to, from }) => [`${host}${path}`, to, from] as const);
  const width = (column: 0 | 1): number => Math.max(...shown.map((row) => row[column].length));
  const lines = shown.map(
    ([where, to, from]) => `  ${where.padEnd(width(0))}  → ${to.padEnd(width(1))}  ${from}`,
  );
  return routes.length > MOST_ROUTES ? [...lines, `  … and ${routes.length - MOST_ROUTES} more`] : lines;
}

function hints(url: string, routes: readonly ServedRoute[]): string[] {
  const first = routes.find(({ host }) => host.endsWith('.localhost')) ?? routes[0];
  if (first === undefined) return [];
  const { port } = new URL(url);
  const path = first.path.replace(/^~ .*|\*$/, '');
  const host = first.host.replace(/^\*\./, 'www.');
  const curl = host.endsWith('.localhost')
    ? `curl http://${host}:${port}${path}`
    : `curl -H 'Host: ${host}' ${url}${path}`;
  return [`try:  ${curl}`, 'Edit the files and watch the changes arrive. Ctrl-C stops everything.'];
}

function whatChanged({ changes }: Pick<AppliedChange, 'changes'>): string {
  return changes.length === 0 ? 'configuration' : listed(changes);
}

function listed(items: readonly string[]): string {
  const more = items.length > MOST_LISTED ? ` and ${items.length - MOST_LISTED} more` : '';
  return `${items.slice(0, MOST_LISTED).join(', ')}${more}`;
}

function appliedLine(change: AppliedChange, { style }: Terminal): string {
  const took = style('quiet', `in ${Math.round(change.durationMs)} ms`);
  return `${style('good', change.outcome.result.padEnd(COLUMN))} ${whatChanged(change)} ${took}`;
}

/** A rolled back change with its errors. The objects at fault are reported as quarantined next. */
function refusedLines(change: RefusedChange, { style }: Terminal): string[] {
  const { findings } = change;
  return [
    `${style('bad', 'refused'.padEnd(COLUMN))} ${whatChanged(change)}: rolled back to the last configuration that HAProxy accepted`,
    ...describeVerdict({ kind: 'refused', findings }, style).flatMap(indented),
  ];
}

function indented(text: string): string[] {
  return text.split('\n').map((line) => `${' '.repeat(COLUMN)} ${line}`);
}

/** A quarantined object, what is served instead, and the error. */
function heldLines({ object, instead, reason }: QuarantinedObject, { style }: Terminal): string[] {
  return [`${style('bad', 'quarantined')} ${describeRef(object)}: ${INSTEAD[instead]}`, ...indented(reason)];
}

function tookIt({ outcome }: AppliedChange): boolean {
  return outcome.result !== 'rejected' && outcome.result !== 'unreachable';
}
