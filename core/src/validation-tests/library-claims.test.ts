import { describe, expect, it } from 'vitest';
import type { ReportedFinding } from '../contract/finding.ts';
import { runTests, service, type TestSetup } from '../../../test/core/validation-test-harness.ts';

/** The main template of the configuration under test, with an extension point. */
const template = `{% section "global" %}
global
{% for s in resources.services.list() %}
  # service {{ s.metadata.name | word }}
{% endfor %}
{% include "global-*" %}
{% endsection %}
`;
const rule = { 'global-rule': { template: '  # a rule\n' } };
const fixtures = { services: [service('web')] };
const contains = (pattern: string) => ({ type: 'contains', target: 'haproxy.cfg', pattern });
const without = (pattern: string) => ({ ...contains(pattern), type: 'not_contains' });

async function resultOf(assertions: readonly object[], { spec = {}, ...setup }: Partial<TestSetup> = {}) {
  const report = await runTests({
    tests: {},
    libraryTests: { claim: { fixtures, assertions } },
    ...setup,
    spec: { haproxyConfig: { template }, ...spec },
  });
  return report.tests.find(({ name }) => name === 'claim')!;
}

describe('the claims of a library', () => {
  it('are judged without the snippets that the config adds', async () => {
    const result = await resultOf([without('a rule')], { spec: { templateSnippets: rule } });
    expect(result).toMatchObject({ status: 'passed' });
  });

  it('are judged without the shared fixtures that the config adds', async () => {
    const result = await resultOf([contains('service web'), without('service db')], {
      tests: { _global: { fixtures: { services: [service('db')] } } },
    });
    expect(result).toMatchObject({ status: 'passed' });
  });

  it('are judged with an addition that a template of the config names', async () => {
    const spec = {
      haproxyConfig: { template: `${template}{% include "more" %}` },
      templateSnippets: { ...rule, more: { template: '{% section "more" %}\n# more\n{% endsection %}\n' } },
    };
    expect(await resultOf([contains('# more'), without('a rule')], { spec })).toMatchObject({
      status: 'passed',
    });
  });

  it('do not hide an addition that fails on its fixtures', async () => {
    const broken = { 'global-rule': { template: '  # {{ resources.services.list()[0].spec.ports }}\n' } };
    const result = await resultOf([contains('service web')], { spec: { templateSnippets: broken } });
    expect(result).toMatchObject({ status: 'failed', reason: expect.stringContaining('global-rule:1:') });
  });
});

describe('judges and the fixtures of a library', () => {
  const error: ReportedFinding = { severity: 'error', message: 'not allowed' };

  it('that HAProxy refuses with everything in place fail, though the library alone is valid', async () => {
    const result = await resultOf([{ type: 'haproxy_valid' }], {
      spec: { templateSnippets: rule },
      findings: { haproxy: (text) => (text.includes('a rule') ? [error] : []) },
    });
    expect(result).toMatchObject({ status: 'failed' });
  });

  it('that an operator’s judge refuses are a note', async () => {
    const findings: TestSetup['findings'] = {
      custom: (text) => (text.includes('service web') ? [error] : []),
    };
    expect(await resultOf([contains('service web')], { findings })).toMatchObject({
      status: 'passed',
      notes: [expect.stringContaining('custom-judge: not allowed')],
    });
  });

  it('fail where the validator refuses the configuration without objects, too', async () => {
    const result = await resultOf([contains('service web')], { findings: { custom: () => [error] } });
    expect(result).toMatchObject({ status: 'failed', reason: 'it was refused\ncustom-judge: not allowed' });
  });

  it('have no result while the validator does not answer about the configuration without objects', async () => {
    const findings: TestSetup['findings'] = {
      custom: (text) => {
        if (text.includes('service web')) return [error];
        throw new Error('no answer');
      },
    };
    const result = await resultOf([contains('service web')], { findings });
    expect(result).toMatchObject({ status: 'failed', isInterrupted: true });
  });

  it('fail a test of the config, whose fixtures are the operator’s', async () => {
    const report = await runTests({
      tests: { own: { fixtures, assertions: [contains('service web')] } },
      findings: { custom: (text) => (text.includes('service web') ? [error] : []) },
    });
    expect(report.tests[0]).toMatchObject({ status: 'failed' });
  });
});
