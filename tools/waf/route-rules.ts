import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { WAF_TAGS, wafExclusion } from '../../plugins/routing/src/features/shipped/waf-rules/exclusions.ts';
import { coreRuleSet } from './index.ts';

export const ROUTE_RULES = join(import.meta.dirname, '../../chart/files/waf-route-rules.conf');

const LOGIN_COOKIES = String.raw`/^(__host-)?haptic-login-[0-9a-f]+[.][\w-]+$/`;
const GOOGLE_SCOPES = String.raw`\A(?:(?:\w+|https://www[.]googleapis[.]com/auth/[\w.]+)(?: |\z))+\z`;
const unless = (id: number, variables: string, test: string): string =>
  `SecRule ${variables} "${test}" "id:${id},phase:1,pass,nolog,skipAfter:END-LOGINS"`;
const without = (id: number, ...targets: string[]): string =>
  `SecAction "id:${id},phase:1,pass,nolog,${targets.map((one) => `ctl:ruleRemoveTarget${one}`).join()}"`;

/**
 * Any client can send these names, and on any route. So a value is left out only if its form is harmless.
 * For the engine, `^` and `$` also hold at the line ends within a value.
 */
const LOGINS = [
  '# The random texts of a login may look like comments of SQL, and the scopes of Google like the file .profile.',
  unless(8000010, `&REQUEST_COOKIES:${LOGIN_COOKIES}`, '@eq 0'),
  unless(8000011, `REQUEST_COOKIES:${LOGIN_COOKIES}`, String.raw`!@rx \A[\w.-]*\z`),
  without(
    8000012,
    ...['REQUEST_COOKIES', 'REQUEST_COOKIES_NAMES'].map((part) => `ByTag=OWASP_CRS;${part}:${LOGIN_COOKIES}`),
  ),
  unless(8000013, 'REQUEST_LINE', String.raw`!@rx \AGET [^?]*/callback[?]`),
  // ARGS would also leave out the fields of a body.
  unless(8000014, '&REQUEST_HEADERS:Content-Type', '!@eq 0'),
  unless(8000015, 'ARGS_GET:state|ARGS_GET:code', String.raw`!@rx \A[\w./-]+\z`),
  without(8000016, 'ByTag=attack-sqli;ARGS:state', 'ByTag=attack-sqli;ARGS:code'),
  unless(8000017, 'ARGS_GET:iss', String.raw`!@rx \Ahttps://[\w.:/-]+\z`),
  without(8000018, 'ById=931130;ARGS:iss'),
  unless(8000019, 'ARGS_GET:scope', `!@rx ${GOOGLE_SCOPES}`),
  without(8000020, 'ById=930120;ARGS:scope', 'ById=931130;ARGS:scope'),
  'SecMarker END-LOGINS',
].join('\n');

/** HAProxy writes the choices of a route into the id of the transaction. A level only ever rises. */
const HEAD = `# Lets routes adjust the Core Rule Set. It belongs after your own settings, and before "Include @owasp_crs/*.conf".
# tools/waf/route-rules.ts writes this file.
SecRule &TX:allowed_methods "@eq 0" "id:8000000,phase:1,pass,nolog,setvar:'tx.allowed_methods=GET HEAD POST PUT PATCH DELETE OPTIONS'"
SecRule &TX:blocking_paranoia_level "@eq 0" "id:8000001,phase:1,pass,nolog,setvar:tx.blocking_paranoia_level=1"
SecRule UNIQUE_ID "@rx ;paranoia=([1-4])" "id:8000002,phase:1,pass,nolog,capture,chain"
SecRule TX:blocking_paranoia_level "@lt %{TX.1}" "setvar:tx.blocking_paranoia_level=%{TX.1}"
SecRule TX:detection_paranoia_level "@lt %{TX.blocking_paranoia_level}" "id:8000003,phase:1,pass,nolog,setvar:tx.detection_paranoia_level=%{TX.blocking_paranoia_level}"
SecRule UNIQUE_ID "@rx ;methods=([^;]+)" "id:8000004,phase:1,pass,nolog,capture,setvar:tx.allowed_methods=%{TX.1}"
SecRule UNIQUE_ID "@rx ;types=([^;]+)" "id:8000005,phase:1,pass,nolog,capture,setvar:tx.allowed_request_content_type=%{TX.1}"
# The start of a body is no valid JSON or XML, so the rules read it as a form.
SecRule UNIQUE_ID "@endsWith ;cut" "id:8000006,phase:1,pass,nolog,ctl:ruleRemoveById=200002-200003,chain"
SecRule REQBODY_PROCESSOR "@rx ^(?:JSON|XML)$" "ctl:requestBodyProcessor=URLENCODED"
${LOGINS}
SecRule UNIQUE_ID "!@contains ;exclude=" "id:8000007,phase:1,pass,nolog,skipAfter:END-ROUTE-EXCLUSIONS"
`;

/** The rules with a message, which are those that report a finding, and their tags. */
export async function findingRules(): Promise<readonly { id: string; tags: readonly string[] }[]> {
  const rules = join(await coreRuleSet(), 'rules');
  const files = (await readdir(join(rules, '@owasp_crs'))).filter((name) => name.startsWith('REQUEST-'));
  const paths = ['@coraza.conf-recommended', ...files.toSorted().map((name) => `@owasp_crs/${name}`)];
  const texts = await Promise.all(paths.map((path) => readFile(join(rules, path), 'utf8')));
  const lines = texts.join('\n').replaceAll(/^#.*/gm, '').replaceAll('\\\n', '').split('\n');
  return lines.flatMap((line) => {
    const id = /"id:'?(\d+)/.exec(line)?.[1];
    const tags = WAF_TAGS.filter((tag) => line.includes(`tag:'${tag}'`));
    return id !== undefined && line.includes('msg:') && wafExclusion(id) ? [{ id, tags }] : [];
  });
}

/** `ctl` takes no variable, so each rule that can be excluded has a line, which looks for the beginnings of its id and for its tags. */
export async function routeRules(): Promise<string> {
  const lines = (await findingRules()).map(({ id, tags }) => {
    const words = [...[2, 3, 4, 5, 6].map((length) => id.slice(0, length)), ...tags];
    return `SecRule UNIQUE_ID ",(?:${words.join('|')})," "id:8${id},phase:1,pass,nolog,ctl:ruleRemoveById=${id}"\n`;
  });
  return `${HEAD}${lines.join('')}SecMarker END-ROUTE-EXCLUSIONS\n`;
}

if (import.meta.main) await writeFile(ROUTE_RULES, await routeRules());
