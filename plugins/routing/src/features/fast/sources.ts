import type { Networks } from '../model.ts';
import { rangesText } from '../networks.ts';
import type { FastRules } from './contract.ts';

/** The search takes time for each prefix, so Lua's binary search is faster for long lists. */
const MOST_PREFIXES = 256;
const IPV4 = `${'0'.repeat(20)}FFFF`;

/** The hexadecimal prefixes that cover a range of addresses of 32 digits. */
function prefixesOf(first: string, last: string, prefix = ''): readonly string[] {
  const [low, high] = [prefix.padEnd(32, '0'), prefix.padEnd(32, 'F')];
  if (high < first || low > last) return [];
  if (low >= first && high <= last) return [prefix];
  return '0123456789ABCDEF'.split('').flatMap((digit) => prefixesOf(first, last, prefix + digit));
}

/** Networks as the starts of their addresses in hexadecimal digits, each after its family: `47F,6FD,` for 127.0.0.0/8 and fd00::/8. */
function prefixList(networks: Networks): string | undefined {
  if (networks.length > MOST_PREFIXES) return undefined;
  const items = (rangesText(networks).match(/.{64}/g) ?? [])
    .flatMap((range) => prefixesOf(range.slice(0, 32), range.slice(32)))
    .flatMap((prefix) => {
      if (prefix.startsWith(IPV4)) return `4${prefix.slice(IPV4.length)},`;
      return IPV4.startsWith(prefix) ? ['4,', `6${prefix},`] : `6${prefix},`;
    });
  return items.length > MOST_PREFIXES ? undefined : items.join('');
}

/** An item of the list that the client's address begins with. The address ends the text, after `>`; IPv4 may be mapped into IPv6. */
const ITEM = String.raw`4(?<a>\w*+),(?s:(?=.*+(?<=>(?=\k<a>)\w{8}|>${IPV4}(?=\k<a>)\w{8})))|6(?<b>\w*+),(?s:(?=.*+(?<=>(?=\k<b>)\w{32})))`;

/** HAProxy reports a search that fails as a mismatch, so each expression matches the clients that pass. */
const PASSES = {
  inside: String.raw`^(?:\w++,)*?(?:${ITEM})`,
  outside: String.raw`^(?:(?!${ITEM})\w++,)*+>(?:\w{8}|\w{32})$`,
};

/** The fast rules of a list of networks that a client has to be inside or outside of. */
export function sourceRules(side: keyof typeof PASSES): FastRules<Networks> {
  return {
    values(networks) {
      const list = prefixList(networks);
      return list === undefined ? undefined : { list };
    },
    checks: {
      list: [
        'src,hex,set-var(txn.fast_source) -m found',
        `{{list}},concat(>,txn.fast_source) -m reg '${PASSES[side]}'`,
      ],
    },
  };
}
