import { expect, test } from 'vitest';
import { forEachVersion } from '../haproxy/versions.ts';
import { requestBytes, type Rule } from './case-table.ts';
import { withoutFastPath } from './libraries.ts';
import { haproxyName, ruleSource, servicesOf } from './rules.ts';
import { outcomeOf, startSite, upstream } from '../support/proxy.ts';

const printable = Array.from({ length: 0x7e - 0x20 }, (_, at) => String.fromCharCode(0x21 + at));
/** "/" separates segments, "?" begins the query, and HAProxy answers 400 to "#". */
const characters = printable.filter((character) => !'/?#'.includes(character));

const escaped = (character: string): string => `%${character.charCodeAt(0).toString(16).toUpperCase()}`;

const rules: readonly Rule[] = characters.flatMap((character, at) => {
  const rule = (host: string, value: string, type: 'exact' | 'prefix'): Rule => {
    return { listener: 'ingress', host, path: { type, value }, backend: `${type}-${at}`, order: at };
  };
  const written = [character, escaped(character)].map((text) => `/c${at}/${text}-`);
  return [
    rule('literal.test', written[0] ?? '', 'prefix'),
    rule('escaped.test', written[1] ?? '', 'prefix'),
    rule('literal.test', `${written[0]}/end`, 'exact'),
    rule('escaped.test', `${written[1]}/end`, 'exact'),
  ];
});

forEachVersion((haproxy) => {
  test.each([
    ['fast path', undefined],
    ['slow path', withoutFastPath],
  ])('a rule answers every spelling of its path, by the %s', async (_path, editBase) => {
    const objects = servicesOf(rules, (await upstream()).port);
    const site = await startSite(haproxy, { sources: [ruleSource(rules)], objects, editBase });
    const missed: string[] = [];
    for (const [at, character] of characters.entries()) {
      for (const spelling of [character, escaped(character).toLowerCase()]) {
        for (const host of ['literal.test', 'escaped.test']) {
          for (const [end, type] of [
            ['', 'prefix'],
            ['/end', 'exact'],
            ['/end/', 'prefix'],
          ] as const) {
            const path = `/c${at}/${spelling}-${end}`;
            const outcome = outcomeOf(await site.send('i80', requestBytes({ method: 'GET', host, path })));
            if (outcome !== haproxyName(`${type}-${at}`)) missed.push(`${host}${path}: ${outcome}`);
          }
        }
      }
    }
    expect(missed).toEqual([]);
  });

  // HAProxy's converters fail when their result is longer than its buffer.
  test.each(['%', '%x', '%C3%A9', '%7C'])('a path of 14,000 bytes with many "%s" is routed', async (text) => {
    const rule: Rule = {
      listener: 'ingress',
      host: 'long.test',
      path: { type: 'prefix', value: '/{id}' },
      backend: 'long',
      order: 0,
    };
    const objects = servicesOf([rule], (await upstream()).port);
    const site = await startSite(haproxy, { sources: [ruleSource([rule])], objects });
    const path = `/%7Bid%7D/${text.repeat(14_000 / text.length)}`;
    for (let sent = 0; sent < 20; sent += 1) {
      const response = await site.send('i80', requestBytes({ method: 'GET', host: 'long.test', path }));
      expect(outcomeOf(response)).toBe(haproxyName('long'));
    }
  });
});
