import type { Groups, List } from '@haptic/collections';
import type { Shadowed } from '@haptic/routing';
import { Fault } from '../api/common.ts';
import type { TranslatedRoute } from '../routes/translate.ts';

const MOST_NAMED = 3;

const keyOf = (kind: string, namespace: string | undefined, name: string): string =>
  `${kind}/${namespace}/${name}`;

/** The rules that a limit of the route compiler or a budget has dropped, by object. */
export function droppedRules(shadowed: List<Shadowed>): Groups<string, Shadowed> {
  return shadowed
    .filter(({ reason }) => reason === 'TooManyRules' || reason === 'BudgetExceeded')
    .groupBy(({ origin: { object } }) => keyOf(object.kind, object.namespace, object.name));
}

/** The route as partially invalid if some of its matches are dropped, and as not accepted if all are. */
export function withDropped(route: TranslatedRoute, dropped: Groups<string, Shadowed>): TranslatedRoute {
  const { kind, metadata } = route.object;
  const own = dropped.get(keyOf(kind, metadata.namespace, metadata.name));
  if (own.length === 0) return route;
  const texts = [
    ...new Set(own.map(({ origin, message }) => `Dropped Rule ${origin.rule}: ${message}`)),
  ].sort();
  const message =
    texts.slice(0, MOST_NAMED).join('; ') +
    (texts.length > MOST_NAMED ? `; and ${texts.length - MOST_NAMED} more` : '');
  const attachments = route.attachments.map((attachment) => {
    if (attachment.refusal) return attachment;
    const fault = new Fault(
      'UnsupportedValue',
      attachment.partial ? `${attachment.partial.message}; ${message}` : message,
    );
    return own.length < route.routes.length
      ? { ...attachment, partial: fault }
      : { ...attachment, partial: undefined, refusal: fault };
  });
  return { ...route, attachments };
}
