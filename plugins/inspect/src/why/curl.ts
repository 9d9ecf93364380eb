import { Refused } from '@haptic/core/contract';

/** A request as a user writes it. */
export interface Written {
  readonly url: string;
  readonly method?: string | undefined;
  readonly clientCertificate?: boolean | undefined;
  /** Each has the form `Name: value`. */
  readonly headers: readonly string[];
}

const LONG_NAMES: Readonly<Record<string, string>> = {
  E: 'cert',
  X: 'request',
  H: 'header',
  A: 'user-agent',
  e: 'referer',
  b: 'cookie',
  u: 'user',
  d: 'data',
  F: 'form',
  T: 'upload-file',
  I: 'head',
  G: 'get',
};
const SHORT_WITH_VALUE = 'AbcCdDeEFHKmoPQrtTuUwxXyYz';
const LONG_WITH_VALUE =
  /^(?:request|header|url|user|user-agent|referer|cookie(?:-jar)?|data(?:-\w+)?|json|form(?:-string)?|upload-file|output|write-out|dump-header|resolve|connect-(?:to|timeout)|max-\w+|retry(?:-delay|-max-time)?|ca(?:cert|path)|(?:cert|key)(?:-type)?|(?:no)?proxy|range|interface|limit-rate|ciphers|tls-max|oauth2-bearer)$/;

/** The request that curl would send for these arguments. Options that cannot affect routing are skipped. @throws Refused */
export function readCurl(args: readonly string[]): Written {
  const options = [...optionsOf([...args])];
  const all = (pattern: RegExp): string[] =>
    options.filter(([name]) => pattern.test(name)).map(([, value]) => value);
  const has = (pattern: RegExp): boolean => all(pattern).length > 0;
  const urls = all(/^url$/).filter((word) => !/^\d>/.test(word));
  if (urls.length !== 1) throw new Refused(`expected one URL in the curl command, found ${urls.length}`);
  const [url = ''] = urls;
  const isGet = has(/^get$/);
  const query = isGet ? all(/^data/).join('&') : '';
  const hasBody = !isGet && has(/^(?:data|json|form)/);
  const implied =
    [has(/^head$/) && 'HEAD', has(/^upload-file$/) && 'PUT', hasBody && 'POST'].find(Boolean) || undefined;
  const given = all(/^header$/);
  const defaults = Object.entries({
    'user-agent': all(/^user-agent$/).at(-1),
    referer: all(/^referer$/).at(-1),
    cookie: all(/^cookie$/)
      .filter((text) => text.includes('='))
      .join('; '),
    authorization: all(/^user$/)
      .map((user) => `Basic ${Buffer.from(user).toString('base64')}`)
      .at(-1),
    'content-type': has(/^json$/)
      ? 'application/json'
      : hasBody && has(/^data/) && 'application/x-www-form-urlencoded',
  }).filter(([name, value]) => value && !given.some((header) => header.toLowerCase().startsWith(`${name}:`)));
  return {
    url: query === '' ? url : `${url}${url.includes('?') ? '&' : '?'}${query}`,
    method: all(/^request$/).at(-1) ?? implied,
    clientCertificate: has(/^cert$/),
    // `Name:` removes a header, and `Name;` sends an empty one.
    headers: [
      ...defaults.map(([name, value]) => `${name}: ${value}`),
      ...given
        .filter((header) => !/^[^:]+:\s*$/.test(header))
        .map((header) => header.replace(/^([^:]+);$/, '$1:')),
    ],
  };
}

function* optionsOf(rest: string[]): Generator<readonly [name: string, value: string]> {
  const valueOf = (option: string): string => {
    if (rest.length === 0) throw new Refused(`the option ${option} of curl lacks its value`);
    return rest.shift()!;
  };
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    if (word.startsWith('--')) {
      const [name = '', value] = word.slice(2).split(/=(.*)/s);
      yield [name, value ?? (LONG_WITH_VALUE.test(name) ? valueOf(word) : '')];
    } else if (/^-./.test(word)) {
      const [letter, more] = [word.charAt(1), word.slice(2)];
      const takesValue = SHORT_WITH_VALUE.includes(letter);
      if (!takesValue && more !== '') rest.unshift(`-${more}`);
      yield [LONG_NAMES[letter] ?? letter, takesValue ? more || valueOf(word) : ''];
    } else yield ['url', word];
  }
}
