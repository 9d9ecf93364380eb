import { Refused, formatProblem } from '@haptic/core/contract';
import { expect, test } from 'vitest';
import { apps } from '../routing/objects.ts';
import { render } from '../support/proxy.ts';

const eachIngress = (text: string): string => `{% for i in ingress.ingresses %}\n${text}\n{% endfor %}`;

/** Mistakes of authors who know Helm, Jinja, JavaScript or HAProxy. A snippet is in the frontend, unless it has a name. */
const mistakes: readonly (readonly [title: string, template: string, snippet?: string])[] = [
  ['Helm: a leading dot', 'timeout client {{ .Values.timeout }}'],
  ['Helm: a condition in double braces', '{{ if settings.accessLog }}\noption dontlognull\n{{ end }}'],
  ['Helm: arguments without parentheses', 'description {{ settings.title | default "none" }}'],
  ['Helm: quote', 'description {{ settings.title | quote }}'],
  ['Jinja: and', '{% if settings.accessLog and settings.title %}\n{% endif %}'],
  ['Jinja: not', '{% if not settings.accessLog %}\n{% endif %}'],
  ['Jinja: is defined', '{% if settings.title is defined %}\n{% endif %}'],
  ['Jinja: True', '{% if settings.accessLog === True %}\n{% endif %}'],
  ['Jinja: default', 'description {{ settings.title | default("none") }}'],
  ['Jinja: a tilde joins texts', 'description {{ settings.title ~ "!" }}'],
  ['Jinja: items', '{% for name, value in settings.timeouts.items() %}\n{% endfor %}'],
  ['Jinja: a condition after its value', 'description {{ "a" if settings.accessLog else "b" }}'],
  ['JavaScript: two equal signs', '{% if settings.title == "a" %}\n{% endif %}'],
  ['JavaScript: for of', '{% for path of settings.paths %}\n{% endfor %}'],
  ['JavaScript: a regular expression', '{% if /^a/.test(settings.title) %}\n{% endif %}'],
  ['JavaScript: push', '{% set all = [] %}\n{% do all.push(1) %}'],
  ['JavaScript: Object.keys', 'description {{ Object.keys(settings.timeouts).join(",") }}'],
  ['else if', '{% if settings.accessLog %}\n{% else if settings.title %}\n{% endif %}'],
  ['a block without its end', '{% if settings.accessLog %}\noption dontlognull'],
  ['the end of another block', '{% for path in settings.paths %}\n{% endif %}'],
  ['a missing brace', 'description {{ settings.title }'],
  ['double braces in a tag', '{% if {{ settings.accessLog }} %}\n{% endif %}'],
  ['a misspelt setting', 'timeout client {{ settings.timeout.client }}'],
  ['a misspelt helper', 'description {{ b64enc(settings.title) }}'],
  ['a misspelt snippet', '{% include "client-adress" %}'],
  ['a kind that is not watched', '{% for node in resources.nodes.list() %}\n{% endfor %}'],
  [
    'a variable outside its block',
    '{% if settings.title %}\n{% set word = "a" %}\n{% endif %}\ndescription {{ word }}',
  ],
  ['a missing annotation is printed', eachIngress('description {{ i.annotations["example.org/title"] }}')],
  ['a member of a missing value', eachIngress('description {{ i.object.spec.defaultBackend.service.name }}')],
  ['a list is printed', 'acl known path {{ settings.paths }}'],
  ['a watch without list()', '{% for service in resources.services %}\n{% endfor %}'],
  ['a duration without a unit', 'timeout client {{ "1h30" | haproxyTime }}'],
  ['a value as a whole line', '{{ settings.title }}'],
  ['a value as an argument of a fetch', 'http-request set-header X-A %[req.hdr({{ settings.title }})]'],
  ['a value as the name of a file', 'errorfile 503 {{ settings.title }}'],
  ['a quote without its end', 'http-request set-header X-A "{{ settings.title }}'],
  ['a map that is not declared', '{% entry "blocked", "a", "b" %}'],
  ['a section without its tag', 'backend mine from base', 'section-mine'],
  ['a server in a profile', 'server extra 127.0.0.1:8080', 'profile-mine'],
  ['a profile that reads objects', eachIngress('description {{ i.name }}'), 'profile-mine'],
];

async function messageOf(template: string, snippet = 'frontend-before-mine'): Promise<string> {
  const config = {
    settings: { title: 'Shop', paths: ['/a'] },
    templateSnippets: { [snippet]: { template: `${template}\n` } },
  };
  try {
    await render({ config, objects: apps({ web: 8080 }) }, { listeners: {}, version: '3.4.0', dir: '/base' });
  } catch (error) {
    if (!(error instanceof Refused)) throw error;
    // Without what depends on the shipped libraries.
    return error.problems
      .map(formatProblem)
      .join('\n')
      .replaceAll(/\bbackends:\d+/g, 'backends:N')
      .replace(/it has [\w, ]*\w/, 'it has …');
  }
  return expect.fail(`accepted: ${template}`);
}

// `npx vitest run test/templates/mistakes.test.ts -u` updates the file.
test('the messages for forty common mistakes', async () => {
  const parts: string[] = [];
  for (const [title, template, snippet] of mistakes)
    parts.push(`## ${title}\n${await messageOf(template, snippet)}\n`);
  expect(parts).toHaveLength(40);
  await expect(parts.join('\n')).toMatchFileSnapshot('../data/template-mistakes.txt');
});
