import { describe, expect, it } from 'vitest';
import { MAIN_CONFIG } from '../../core/src/contract/index.ts';
import { controllerHarness, ingress, rigSpec, type Harness } from './controller-harness.ts';
import { createController } from '../../cli/src/exports/create-controller.ts';

const template = `{% section "base" %}
defaults base
    mode http
{% endsection %}
{% profiles %}
{% for ingress in resources.ingresses.list() %}
{% backend {name: ingress.metadata.name, from: "base", objects: [ingress]} %}
    http-request set-header X-Name {{ ingress.spec.header ?? "none" }}
{% endbackend %}
{% endfor %}
{% include "gateway" %}
`;
const templateSnippets = {
  gateway: {
    template:
      '{% section "gateways" %}\n# {{ resources.gateways.list().length }} gateways\n{% endsection %}\n',
    requires: ['gateways'],
  },
};

async function start(prepare: Parameters<typeof controllerHarness>[0] = () => {}): Promise<Harness> {
  return await controllerHarness((harness) => {
    harness.source.spec = rigSpec(template, { templateSnippets });
    harness.source.objects['ingresses'] = [ingress('one', { header: 'a b' })];
    prepare(harness);
  }, createController);
}

function config(harness: Harness): string {
  return new TextDecoder().decode(harness.fleet.deployments.at(-1)!.rendered.files.read(MAIN_CONFIG));
}

describe('a controller with the template engine', () => {
  it('deploys what templates say about objects', async () => {
    await using harness = await start();
    expect(harness.controller.status().problem).toBeUndefined();
    expect(config(harness)).toMatch(/^backend one from be-[0-9a-f]{16}$/m);
    expect(config(harness)).toContain('    http-request set-header X-Name a\\ b\n');
    expect(config(harness)).not.toContain('gateways');
  });

  it('takes in what a kind brings that comes to be served', async () => {
    await using harness = await start();
    harness.source.watching[0]!.sink.replace('gateways', []);
    await harness.clock.advance(5_000);
    await harness.settle();
    expect(config(harness)).toContain('# 0 gateways');
  });

  it('says where a finding comes from', async () => {
    await using harness = await start();
    harness.judge = async ({ rendered }, findings) => {
      const lines = new TextDecoder().decode(rendered.files.read(MAIN_CONFIG)).split('\n');
      const line = lines.findIndex((text) => text.startsWith('backend two')) + 1;
      if (line > 0) findings.add({ severity: 'error', message: 'no', path: MAIN_CONFIG, line });
    };
    harness.source.put('ingresses', ingress('two'));
    await harness.settle();
    const refused = harness.log.records.find(({ message }) => message.startsWith('HAProxy refused'));
    expect(refused?.fields).toMatchObject({
      err: {
        message: expect.stringMatching(/^haproxy\.cfg:\d+: judge: no \(from .*Ingress ns\/two\)$/),
      },
    });
    expect(harness.controller.status().quarantine).toMatchObject([{ object: { name: 'two' }, reason: 'no' }]);
  });

  it('refuses a template that is none, and deploys nothing', async () => {
    await using harness = await start(({ source }) => {
      source.spec = rigSpec('{{ nothing }}');
    });
    expect(harness.controller.status()).toMatchObject({ phase: 'waiting' });
    expect(harness.controller.status().problem?.message).toContain('nothing');
    expect(harness.fleet.deployments).toEqual([]);
  });
});

describe('renderOnce', () => {
  const { signal } = new AbortController();

  it('renders and judges without deploying', async () => {
    await using harness = await start();
    const { length } = harness.fleet.deployments;
    const { rendered, verdict, config } = await harness.controller.renderOnce(signal);
    expect(Object.keys(rendered.plan.backends)).toEqual(['one']);
    expect(verdict).toMatchObject({ kind: 'passed' });
    expect(config.haproxyConfig.template).toBe(template);
    expect(harness.fleet.deployments).toHaveLength(length);
    expect(harness.source.watching.at(-1)!.signal.aborted).toBe(true);
  });

  it('gives a refused verdict with the render it is about', async () => {
    await using harness = await start();
    harness.judge = async (_candidate, findings) => findings.add({ severity: 'error', message: 'no' });
    expect(await harness.controller.renderOnce(signal)).toMatchObject({ verdict: { kind: 'refused' } });
  });

  it('asks no validator where none is wanted', async () => {
    await using harness = await start();
    const { verdict } = await harness.controller.renderOnce(signal, { validate: false });
    expect(verdict).toBeUndefined();
  });

  it('refuses a configuration that does not merge', async () => {
    await using harness = await start();
    harness.source.spec = { haproxyConfig: 7 };
    await expect(harness.controller.renderOnce(signal)).rejects.toThrow(/haproxyConfig/);
  });
});
