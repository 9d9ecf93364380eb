import type { Groups, List } from '@haptic/collections';
import type { Shadowed } from '@haptic/routing';
import { Fault } from '../api/common.ts';
import type { Attachment, TranslatedRoute } from '../routes/translate.ts';

const MOST_NAMED = 3;

const keyOf = (kind: string, namespace: string | undefined, name: string): string =>
  `${kind}/${namespace}/${name}`;

/** The rules that a limit of the route compiler, a budget or strict tenancy has dropped, by object. */
export function droppedRules(shadowed: List<Shadowed>): Groups<string, Shadowed> {
  return shadowed
    .filter(
      ({ reason }) => reason === 'TooManyRules' || reason === 'BudgetExceeded' || reason === 'HostOwned',
    )
    .groupBy(({ origin: { object } }) => keyOf(object.kind, object.namespace, object.name));
}

/** On each Gateway, the route as partially invalid if some of its matches are dropped, and as not accepted if all are. */
export function withDropped(route: TranslatedRoute, dropped: Groups<string, Shadowed>): TranslatedRoute {
  const { kind, metadata } = route.object;
  const all = dropped.get(keyOf(kind, metadata.namespace, metadata.name));
  if (all.length === 0) return route;
  return { ...route, attachments: route.attachments.map((attachment) => reduced(attachment, all)) };
}

function reduced(attachment: Attachment, all: readonly Shadowed[]): Attachment {
  const origins = new Set(attachment.served.map(({ origin }) => origin));
  const own = all.filter(({ origin }) => origins.has(origin));
  if (attachment.refusal || own.length === 0) return attachment;
  const texts = [
    ...new Set(own.map(({ origin, message }) => `Dropped Rule ${origin.rule}: ${message}`)),
  ].sort();
  const more = texts.length > MOST_NAMED ? [`and ${texts.length - MOST_NAMED} more`] : [];
  const before = attachment.partial ? [attachment.partial.message] : [];
  const fault = new Fault('UnsupportedValue', [...before, ...texts.slice(0, MOST_NAMED), ...more].join('; '));
  return own.length < origins.size
    ? { ...attachment, partial: fault }
    : { ...attachment, partial: undefined, refusal: fault };
}
