import { literalRegex } from '../../../model/literal-regex.ts';
import type { FastRules, FastValues } from '../../fast/contract.ts';
import type { Rewrite, Text } from '../../model.ts';

/** Without a query, and without a segment that begins with a dot. */
const NEW_PATH = /^(?!.*\/\.)\/[\w./~-]{0,500}$/;

/**
 * Turns `<from>><path>` into `=<rest of the path>`. `from` is `p` and the text to cut, `i` to ignore its case, or one `+` for each
 * segment to cut. Before that, `S` demands the end of a segment and cuts its slash, and `O` cuts a slash if there is one.
 */
const CUT = [
  '^(S)?(O)?',
  String.raw`(?:(\+(?3)/[^/]*+|>(?=/))|p([^>]++)>\4|i([^>]++)>(?i:\5))`,
  '(?(1)(?:/|$))(?(2)/?+)',
  // A rest that begins with a dot could form "..". Lua escapes the other characters.
  String.raw`((?![.])[!\x22$-~]*+)$`,
].join('');

const BORDERS = { segment: 'S', slash: 'O', anything: '' };

/** A regular expression and a new path that only replace the start of the path, such as `^/api(/|$)(.*)` and `/$2`. */
function regexValues(pattern: string, path: Text): FastValues | undefined {
  const anchored = /^\^\(\?:(.*)\)$/.exec(pattern)?.[1] ?? (/^(?:\(\?i\))?\^/.test(pattern) ? pattern : '');
  const regex = literalRegex(anchored);
  const [to, rest, ...more] = [path].flat().filter((part) => part !== '');
  if (!regex || typeof to !== 'string' || typeof rest !== 'object' || more.length > 0) return undefined;
  if (rest.from !== 'group' || rest.index !== regex.restGroup || rest.escape) return undefined;
  return { to, from: `${BORDERS[regex.border]}${regex.ignoresCase ? 'i' : 'p'}${regex.start}` };
}

function valuesOf(rewrite: Rewrite, segments: number): FastValues | undefined {
  if (rewrite.kind === 'regex') return regexValues(rewrite.regex, rewrite.path);
  if (typeof rewrite.path !== 'string') return undefined;
  if (rewrite.kind === 'full') return { to: rewrite.path };
  const [to, from] = [rewrite.path.replace(/\/$/, ''), '+'.repeat(segments)];
  return to === '' ? { to: '/', from: `S${from}` } : { to, from };
}

export const rules: FastRules<readonly Rewrite[]> = {
  values([rewrite, second], { segments }) {
    const values = rewrite && !second ? valuesOf(rewrite, Number(segments)) : undefined;
    return NEW_PATH.test(String(values?.['to'])) ? values : undefined;
  },
  checks: {
    // As a check, this also makes the early exit ask whether the new path may lead to a guard.
    to: ['{{to}},set-var(txn.fast_to) -m found'],
    from: [
      // A path that the client has spelt otherwise than rules see it, or that a rule has changed, is left to Lua.
      'path,strcmp(txn.path) eq 0',
      String.raw`var(txn.sent,/) -m reg '^(?:[^%;\\/?]|/(?![./]))*+(?:[?]|$)'`,
      String.raw`'{{from}},concat(>,txn.path),regsub("${CUT}",=\6),set-var(txn.fast_rest)' -m beg =`,
    ],
  },
  edits: [
    'http-request set-path %[var(txn.fast_to)]%[var(txn.fast_rest),bytes(1)] if { var(txn.fast_to) -m found } { var(txn.fast) -m found }',
  ],
};
