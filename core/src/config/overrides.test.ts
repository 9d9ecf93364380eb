import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import type { ConfigSource, MergedConfig } from '../contract/config.ts';
import { mergeSources } from './merge-sources.ts';

const hash = (text: string) => createHash('sha256').update(text).digest('hex');
const digest = (text: string) => hash(text).slice(0, 12);

const STEP = 'http-request deny if one\nhttp-request deny if two\n{% entry "marks", "a", "b" %}\n';
const shipped = {
  reservedNames: ['first'],
  haproxyConfig: { template: '{% include "first" %}{% include "step" %}{% include "section-*" %}' },
  watchedResources: { secrets: { apiVersion: 'v1', resources: 'secrets', indexBy: ['type'] } },
  settings: { old: 1, newer: { a: 1 } },
  templateSnippets: {
    first: { template: 'load {{ path("file", "a.lua") }} {% include "later" %}' },
    later: { template: 'later' },
    'section-a': { template: 'a' },
    step: { template: STEP, internal: true, formerly: [digest('released')] },
  },
  files: { 'a.lua': { template: 'Map.new("maps/marks.map") register("marks")' } },
  maps: { marks: { match: 'str', internal: true } },
  validationTests: { marks: { assertions: [{ type: 'equals', target: 'map:marks', expected: '' }] } },
};

const library = (name: string, spec: object): ConfigSource => ({ kind: 'library', name, spec });
const base = library('base', shipped);
const snippet = (name: string, template: string, more: object = {}) => ({
  templateSnippets: { [name]: { template, ...more } },
});

function merge(libraries: readonly ConfigSource[], spec: object = {}): MergedConfig {
  return mergeSources({ sources: [...libraries, { kind: 'config', name: 'main', spec }] }, [], hash);
}

describe('an override of an internal entry', () => {
  const edited = STEP.replace('two', 'three');

  it('is in force with the digest of the text that it replaces', () => {
    const config = merge([base], snippet('step', 'mine', { replaces: digest(STEP) }));
    expect(config.templateSnippets['step']!.template).toBe('mine');
    expect(config.overrides).toEqual([
      { kind: 'templateSnippets', name: 'step', of: 'base', by: 'main', lacks: ['marks'] },
    ]);
  });

  it.each([
    ['the text has changed', { replaces: digest('older') }, 'library base has changed the text'],
    ['it names no digest', {}, 'this entry is internal to library base'],
  ])('is refused with the difference if %s', (_, more, reason) => {
    const refused = () => merge([base], snippet('step', edited, more));
    expect(refused).toThrow(reason);
    expect(refused).toThrow(`replaces: "${digest(STEP)}"`);
    expect(refused).toThrow(/-http-request deny if three\n *\+http-request deny if two/);
  });

  it('gives way to the present text if it is an unchanged copy of an earlier one', () => {
    const config = merge([base], snippet('step', 'released'));
    expect([config.templateSnippets['step']!.template, config.overrides]).toEqual([STEP, []]);
  });

  it('is refused if the library has removed the entry', () => {
    expect(() => merge([base], snippet('gone', 'mine', { replaces: 'abc' }))).toThrow(
      'no library has an entry of this name',
    );
  });

  it('needs no digest for an entry that is not internal, but keeps to one that it names', () => {
    expect(merge([base], snippet('later', 'mine')).templateSnippets['later']!.template).toBe('mine');
    expect(() => merge([base], snippet('later', 'mine', { replaces: 'abc' }))).toThrow(
      'has changed the text',
    );
  });
});

describe('a name that an operator had first', () => {
  it('stays theirs in a library, and the references of the shipped one follow its entry', () => {
    const own = {
      templateSnippets: {
        later: { template: '{% include "step" %}' },
        step: { template: 'x' },
        'section-a': { template: 'y' },
      },
      files: { 'a.lua': { template: 'mine' } },
      maps: { marks: { match: 'ip' } },
      validationTests: { marks: { assertions: [{ type: 'haproxy_valid' }] } },
    };
    for (const libraries of [
      [base, library('own', own)],
      [library('own', own), base],
    ]) {
      const config = merge(libraries);
      expect(config).toMatchObject(own);
      expect(config).toMatchObject({
        haproxyConfig: {
          template: '{% include "first" %}{% include "step--base" %}{% include "section-*" %}',
        },
        templateSnippets: {
          first: { template: 'load {{ path("file", "a.lua--base") }} {% include "later--base" %}' },
          'section-a--base': { template: 'a' },
          'step--base': { template: STEP.replace('marks', 'marks--base') },
        },
        files: { 'a.lua--base': { template: 'Map.new("maps/marks--base.map") register("marks")' } },
        validationTests: { 'marks--base': { assertions: [{ target: 'map:marks--base' }] } },
        overrides: [],
      });
    }
  });

  it('stays theirs in the config if the entry is internal', () => {
    const config = merge([base], snippet('step', 'mine'));
    expect(config.templateSnippets).toMatchObject({
      step: { template: 'mine' },
      'step--base': { template: STEP },
    });
    expect(config.yielded).toEqual([
      {
        kind: 'templateSnippets',
        name: 'step',
        of: 'base',
        to: 'main',
        renamed: 'step--base',
        digest: digest(STEP),
      },
    ]);
  });

  it('gives their watch the indexes of both', () => {
    const secrets = { apiVersion: 'v1', resources: 'secrets', indexBy: ['metadata.name'] };
    const { watchedResources } = merge([base, library('own', { watchedResources: { secrets } })]);
    expect(watchedResources['secrets']!.indexBy).toEqual(['metadata.name', 'type']);
  });

  it.each([
    ['is reserved', snippet('first', 'mine')],
    ['names a copy, which only the config may have', snippet('step', `${STEP}more\n`)],
    ['is in two libraries that yield', { reservedNames: [], ...snippet('later', 'mine') }],
  ])('is refused if it %s', (_, own) => {
    expect(() => merge([base, library('own', own)])).toThrow('defined by both');
  });
});

describe('a copy of a whole library', () => {
  const copyWith = (spec: object): ConfigSource => ({ ...library('base', spec), original: base });
  const { haproxyConfig, watchedResources } = shipped;
  const older = { haproxyConfig, watchedResources, settings: { old: 2 }, ...snippet('first', 'mine') };

  it('gets what the original has gained, but not what was removed from it', () => {
    const config = merge([copyWith(older)]);
    expect(Object.keys(config.templateSnippets)).toEqual(['first', 'later', 'step']);
    expect([Object.keys(config.files), Object.keys(config.maps), config.validationTests]).toEqual([
      ['a.lua'],
      ['marks'],
      {},
    ]);
    expect(config.settings).toEqual({ old: 2, newer: { a: 1 } });
    expect(config.overrides).toMatchObject([{ name: 'first', of: 'base', lacks: ['later', 'a.lua'] }]);
  });

  it('is refused with an internal entry that differs', () => {
    expect(() => merge([copyWith({ ...shipped, ...snippet('step', 'older') })])).toThrow(
      'this entry is internal',
    );
  });

  it('gets the present text of an internal entry that it has not changed', () => {
    const config = merge([copyWith({ ...older, ...snippet('step', 'released', { internal: true }) })]);
    expect(config.templateSnippets['step']!.template).toBe(STEP);
  });

  it('stays as it is if it only shares the name', () => {
    const own = {
      haproxyConfig,
      watchedResources: { pods: { apiVersion: 'v1', resources: 'pods' } },
      ...snippet('a', 'b'),
    };
    expect(Object.keys(merge([copyWith(own)]).templateSnippets)).toEqual(['a']);
  });
});

it('a test is left out without the library of the test that it builds on', () => {
  const later = { buildsOn: 'routes', fixtures: { routes: [] }, assertions: [{ type: 'haproxy_valid' }] };
  const { validationTests } = merge([base, library('later', { validationTests: { later } })]);
  expect(Object.keys(validationTests)).toEqual(['marks']);
});
