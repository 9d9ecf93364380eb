import type { RejectionReason } from '@haptic/core/contract';
import { code, table } from '../../cli/src/docs/table.ts';
import { REASONS_BY_TOPIC } from '../../plugins/inspect/src/doctor/reasons.ts';
import { page, plain, unaligned } from './page.ts';

const INTRODUCTION = `An object that is not served as its author expects gets a warning. \`kubectl describe\` shows it in a cluster, \`haptic up\` prints it, and
[\`haptic doctor\`](../operate/inspect.md#doctor) lists all. An object also gets \`Quarantined\` when it goes into [quarantine](../concepts/quarantine.md), and
\`Accepted\` when it leaves. Objects of [Gateway API](gateway.md) report in their status.`;

const OF_THE_CONFIG: Readonly<Record<RejectionReason | 'ValidationSucceeded', string>> = {
  ValidationSucceeded: 'This generation serves.',
  ConfigInvalid: 'A key or reference is invalid, or a template does not compile.',
  HAProxyValidationFailed: 'HAProxy refuses the rendered configuration.',
  LoadGateFailed: 'A validation test, the render of the live objects, or another validator failed.',
  LibraryMissing: 'A library of `libraryRefs` has been missing for 15 s.',
  RevisionMismatch: 'A library has had another revision than `libraryRefs` for 15 s.',
};

const OF_RESOURCES = `[Declared resources](../operate/kubernetes.md#declared-resources) cause two more Events on the config: \`ResourceConflict\` if another writer owns the
object or a field, and \`ResourceNotWritten\` if it is forbidden or its kind is not served.`;

const OF_PROMISES =
  'A [promise](../guides/promises.md) gets `PromiseBroken` when one of its requests has held and does not hold any more.';

const LIMITS = `Repetitions are counted in one Event, also across leaders. An object gets ten different Events at once, then one a minute, and all objects 1,000 in ten minutes.
Further ones wait (\`haptic_events_waiting\`), and are written if they still apply. Events that the API server refuses are retried, with pauses from 30 seconds to ten minutes.`;

export function eventsPage(): string {
  const topics = Object.entries(REASONS_BY_TOPIC).flatMap(([topic, reasons]) => {
    const rows = Object.entries(reasons).map(([name, { meaning, advice }]) => [
      code(name),
      meaning,
      plain(advice),
    ]);
    return [`## ${topic}`, unaligned(table(['reason', 'meaning', 'what to do'], rows))];
  });
  return page('Events', 'the reasons that `haptic doctor` knows', [
    INTRODUCTION,
    ...topics,
    '## The config',
    'These are the reasons of its condition `Validated`, and of its Events. While the condition is false, the previous generation serves.',
    table(
      ['reason', 'meaning'],
      Object.entries(OF_THE_CONFIG).map(([name, meaning]) => [code(name), meaning]),
    ),
    OF_RESOURCES,
    '## Promises',
    OF_PROMISES,
    '## Limits',
    LIMITS,
  ]);
}
