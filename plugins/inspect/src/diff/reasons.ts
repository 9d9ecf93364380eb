const SENTENCES = new Map<string, (name: string) => string>([
  ['baseline_unknown', () => 'what the pod runs is not known'],
  ['binds_changed', () => 'the addresses of the listeners change'],
  ['layout_changed', () => 'the order of the sections changes'],
  ['profile_new', (name) => `a backend needs directives that no running backend has (profile ${name})`],
  ['server_keywords', (name) => `the keywords of server ${name} change`],
  ['spare_reused', (name) => `the spare backend ${name} would serve another Service`],
  ['too_many_ops', (count) => `it would take ${count} runtime commands`],
  ['op_missing', (name) => `this HAProxy or its agent lacks the operation ${name}`],
]);

/** A reason of a deploy plan, such as `core_changed:global`, as a sentence. */
export function reasonText(reason: string): string {
  const [code = '', name = ''] = reason.split(/:(.*)/s);
  const sentence = SENTENCES.get(code);
  if (sentence !== undefined) return sentence(name);
  const [, part, change] = /^(.+)_(added|changed|removed)$/.exec(code) ?? [];
  if (part === undefined) return reason;
  if (['map', 'crt-list', 'file'].includes(part)) return `${name} is ${change}`;
  return `${part === 'core' ? `section "${name}"` : `${part} ${name}`} is ${change}`;
}
