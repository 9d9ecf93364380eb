import { beforeAll, expect, test } from 'vitest';
import { ofOverrides } from '../../plugins/inspect/src/doctor/overrides.ts';
import { forEachVersion, versionsOfOwnLogic } from '../haproxy/versions.ts';
import { replaceOnce } from '../routing/libraries.ts';
import { entriesOf, releasedLibraries } from './copies.ts';
import { Trial } from './trial.ts';

const only = ['annotations-features'];

/** A config with a released snippet or file, and one change in it. Without `from`, the whole text is replaced. */
function edited(release: string, name: string, from: string | undefined, to: string) {
  const kind = name.endsWith('.lua') ? 'files' : 'templateSnippets';
  const { template } = entriesOf(releasedLibraries.get(release)!, kind)[name]!;
  return {
    config: { [kind]: { [name]: { template: from === undefined ? to : replaceOnce(template!, from, to) } } },
  };
}

forEachVersion((haproxy) => {
  let trial: Trial;
  beforeAll(async () => {
    trial = await Trial.start(haproxy);
  });

  test.for([
    ['frontend-routed-300-features', undefined, 'http-request set-header X-Edge one\n', 'inside.test/:'],
    ['features-stage', undefined, '', 'inside.test/admin:'],
    ['features-waf', undefined, '', 'firewall.test/:'],
    ['features-access.lua', 'not F.is_from(r, ranges) and', 'false and', 'inside.test/admin:'],
    ['features-access.lua', 'if status < 300 then', 'if status < 500 then', 'refused.test/:'],
    ['annotations-tcp-sources', undefined, '', 'tcp-outside.test/:'],
    ['ssl-client-check', undefined, '', 'https://mutual.test/:'],
  ] as const)('an override that breaks %s fails a test', async ([name, from, to, request]) => {
    const { failures } = await trial.validate(edited('0.3.2', name, from, to), only);
    expect(failures.join('\n')).toContain(request);
  });

  test('what an older copy cannot do is a note, and doctor names it', async () => {
    const folder = edited('first', 'frontend', 'METH_CONNECT', 'METH_CONNECT or METH_TRACE');
    const { config, failures, notes } = await trial.validate(folder, only);
    expect(failures).toEqual([]);
    expect(notes).toEqual([
      expect.stringMatching(
        /^the copy of "frontend" lacks `frontend-routed-`, so this does not hold: The guards/,
      ),
    ]);
    const [diagnosis, ...others] = ofOverrides(config);
    expect([diagnosis?.severity, diagnosis?.subject, others]).toEqual([
      'warning',
      'templateSnippets frontend',
      [],
    ]);
    expect(diagnosis?.message).toMatch(
      /does not use .*frontend-routed-\*.*may not hold: .*settings\.metrics takes effect/,
    );
  });

  test('an older copy that serves what a guard refuses still fails', async () => {
    const folder = edited('first', 'frontend', 'use_backend %[var(txn.t)]\n', 'use_backend shop_web_80\n');
    expect((await trial.validate(folder, only)).failures.join('\n')).toContain('denied.test/:');
  });

  test('doctor names shared names, and times that are probably seconds', async () => {
    const mine = { templateSnippets: { 'section-resolvers': { template: '{# mine #}' } } };
    const folder = { libraries: { mine }, config: { settings: { timeouts: { connect: 250, server: 30 } } } };
    const { config } = await trial.validate(folder, []);
    expect([...ofOverrides(config)].map(({ reason, subject }) => `${reason} ${subject}`)).toEqual([
      'NameShared templateSnippets section-resolvers',
      'TimeWithoutUnit settings.timeouts.server',
    ]);
  });
}, versionsOfOwnLogic);
