import { itemsOf } from '../value.ts';
import type { Reader } from './reader.ts';

function groups(claimAnnotation: string): Reader {
  return (value, { sibling }) => [{ name: sibling(claimAnnotation) ?? 'groups', values: itemsOf(value) }];
}

/** Readers of the annotations about the claims of tokens. */
export const claimReaders: Readonly<Record<string, Reader>> = {
  'required-claims': (value) =>
    itemsOf(value).map((item) => {
      const [, name = '', values] = /^([^=]*)(?:=(.*))?$/.exec(item)!;
      return {
        name: name.trim(),
        ...(values !== undefined && { values: values.split('|').map((one) => one.trim()) }),
      };
    }),
  // The name of a claim may have colons, that of a header has none.
  'forwarded-claims': (value) =>
    itemsOf(value).map((item) => {
      const colon = item.lastIndexOf(':');
      return { claim: item.slice(0, colon).trim(), header: item.slice(colon + 1).trim() };
    }),
  'oidc-groups': groups('oidc-groups-claim'),
  'jwt-groups': groups('jwt-groups-claim'),
};
