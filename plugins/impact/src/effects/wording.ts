import type { GuardKind, Route } from '@haptic/routing';
import type { Result } from './differences.ts';

/** `/cart` for an exact path, `/cart/…` for a prefix. */
export function ruleText({ path: { kind, value, partial } }: Route): string {
  if (kind !== 'prefix') return kind === 'regex' ? `~ ${value}` : value;
  return `${partial ? value : value.replace(/\/?$/, '/')}…`;
}

const GUARDS: Readonly<Record<GuardKind, string>> = {
  identity: 'need a login',
  source: 'be checked for their origin',
  rate: 'be limited',
  content: 'be inspected',
};

/** What the requests would do: `get 404`. */
export function resultText(result: Result): string {
  if (result.kind === 'status') return `get ${result.status}`;
  if (result.kind === 'service') return `go to the Service ${result.service}`;
  if (result.kind === 'closed') return 'get no answer';
  if (result.kind === 'certificate') return 'get a certificate for another name, which clients refuse';
  if (result.kind === 'location') return 'be redirected elsewhere';
  if (result.kind === 'unknown') return 'be answered differently';
  if (result.kind === 'reguarded') return `meet other settings of ${result.guard}`;
  return `${result.kind === 'unguarded' ? 'no longer ' : ''}${GUARDS[result.guards]} (${result.guard})`;
}

export function percentText(percent: number): string {
  return percent < 1 ? 'less than 1 %' : `${Math.round(percent)} %`;
}

export function spanText(minutes: number): string {
  if (minutes >= 50) return 'in the last hour';
  return minutes < 1.5 ? 'in the last minute' : `in the last ${Math.round(minutes)} minutes`;
}

export function hostText(host: string): string {
  return host === '*' ? 'hosts without rules of their own' : host;
}
