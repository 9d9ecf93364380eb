import { describe, expect, it } from 'vitest';
import { MAIN_CONFIG } from '../contract/index.ts';
import {
  controllerHarness,
  ingress,
  rigSpec,
  type ValidatorRun,
  type Harness,
} from '../../../test/core/controller-harness.ts';
import { createController } from '../../../cli/src/exports/create-controller.ts';

const template = `{% section "base" %}
defaults base
    mode http
{% endsection %}
{% profiles %}
{% for ingress in resources.ingresses.list() %}
{% backend {name: ingress.metadata.name, from: "base", objects: [ingress]} %}
    http-request set-header X-Text {{ ingress.spec.text.value }}
{% endbackend %}
{% endfor %}
`;
const good = { text: { value: 'x' } };

async function start(prepare: Parameters<typeof controllerHarness>[0] = () => {}): Promise<Harness> {
  return await controllerHarness((harness) => {
    harness.source.spec = rigSpec(template);
    prepare(harness);
  }, createController);
}

/** As HAProxy would: it names the line of every backend whose name begins with "bad". */
const placing: ValidatorRun = async ({ rendered }, findings) => {
  const lines = new TextDecoder().decode(rendered.files.read(MAIN_CONFIG)).split('\n');
  for (const [index, line] of lines.entries()) {
    if (line.startsWith('backend bad'))
      findings.add({ severity: 'error', message: 'unknown keyword', path: MAIN_CONFIG, line: index + 1 });
  }
};

const bad = (count: number) => Array.from({ length: count }, (_, index) => ingress(`bad-${index}`, good));
const served = (harness: Harness): string =>
  Object.keys(harness.fleet.deployments.at(-1)?.rendered.plan.backends ?? {}).join();

describe('a start', () => {
  it.each(['a validator', 'a template'])('is not blocked by an object that %s refuses', async (who) => {
    await using harness = await start((harness) => {
      harness.judge = placing;
      const name = who === 'a validator' ? 'bad' : 'broken';
      harness.source.objects['ingresses'] = [
        ingress('good', good),
        ingress(name, who === 'a validator' ? good : {}),
      ];
    });
    expect(harness.controller.status()).toMatchObject({
      phase: 'serving',
      quarantine: [{ object: { name: who === 'a validator' ? 'bad' : 'broken' }, instead: 'unavailable' }],
    });
    expect(served(harness)).toBe('good');
    harness.source.put('ingresses', ingress('other', good));
    await harness.settle();
    expect(served(harness)).toBe('good,other');
  });

  it('is blocked where the configuration refuses many', async () => {
    await using harness = await start((harness) => {
      harness.judge = placing;
      harness.source.objects['ingresses'] = bad(6);
    });
    expect(harness.controller.status()).toMatchObject({ phase: 'waiting', quarantine: [] });
    expect(harness.controller.status().problem?.message).toMatch(
      /unknown keyword[^]*the cause is the configuration, not an object/,
    );
    expect(harness.fleet.deployments).toEqual([]);
  });
});

describe('a change of the configuration', () => {
  it('that refuses an object which was fine is refused, and what serves goes on', async () => {
    await using harness = await start(({ source }) => {
      source.objects['ingresses'] = [ingress('bad', good)];
    });
    const second = `${template}# second\n`;
    harness.judge = async (candidate, ...rest) => {
      if (candidate.config.haproxyConfig.template === second) await placing(candidate, ...rest);
    };
    harness.source.spec = rigSpec(second);
    harness.source.changed();
    await harness.clock.advance(500);
    await harness.settle();
    expect(harness.told.at(-1)).toMatch(/^rejected haproxy.cfg:\d+: judge: unknown keyword/);
    expect(harness.controller.status()).toMatchObject({
      phase: 'serving',
      quarantine: [],
      config: { haproxyConfig: { template } },
    });
    harness.source.put('ingresses', ingress('other', good));
    await harness.settle();
    expect(served(harness)).toBe('bad,other');
  });
});
