import type { TagName } from './tags.ts';

/**
 * The documentation of each tag; the type ensures that none is missing. `verbatim` is listed apart because the lexer
 * handles it.
 */
export const tagDocs: Readonly<Record<TagName | 'verbatim', readonly [signature: string, doc: string]>> = {
  if: ['{% if a %} … {% elif b %} … {% else %} … {% endif %}', 'The first branch whose condition holds.'],
  for: [
    '{% for x in list %} … {% else %} … {% endfor %}',
    'Also `for key, value in object`, with sorted keys. `else` when there was no item. Has `loop.index` (from 1), `loop.index0`, `loop.first`, `loop.last`.',
  ],
  break: ['{% break %}', 'Ends the loop.'],
  continue: ['{% continue %}', 'Goes on with the next item.'],
  set: [
    '{% set x = expression %}, {% set x %} … {% endset %}',
    'Declares a variable in this block, or assigns to an existing one.',
  ],
  macro: [
    '{% macro f(a, b = 1) %} … {% endmacro %}',
    'Text with parameters, printed by `{{ f(x) }}`; can use its parameters, macros and globals.',
  ],
  import: ['{% import "snippet" %}', 'Imports the macros of a snippet.'],
  include: [
    '{% include "snippet" with {a, b: 1} %}, {% include "prefix-*" %}',
    'The text of a snippet, or of all matching snippets in order of their names; they can use globals and the given values.',
  ],
  do: ['{% do call(x) %}', 'Calls a function that prints nothing: `warn`, `fail`, `files.put`.'],
  section: [
    '{% section "name", objects?, {secret: true}? %} … {% endsection %}',
    "A part of HAProxy's configuration.",
  ],
  backend: [
    '{% backend {name, from, mode?, servers?, objects?, secret?} %} … {% endbackend %}',
    'A backend; its body holds directives, and `servers` its servers.',
  ],
  profiles: ['{% profiles %}', 'The place of the `defaults` sections that backends share.'],
  bind: ['{% bind address %}', 'Declares an address where HAProxy listens.'],
  entry: ['{% entry "map", key, value %}', 'A line of a map.'],
  entries: ['{% entries "map", list %}', 'Lines of a map; the list holds `{key, value, objects?}`.'],
  cert: ['{% cert name, secret %}', 'A certificate of a Secret or of PEM text.'],
  crt: ['{% crt list, cert, options?, sni? %}', 'A line of a crt-list.'],
  status: ['{% status object, conditions %}', 'Status conditions of an object.'],
  memo: [
    '{% memo a, b %} … {% endmemo %}',
    'Reuses text and declarations of the last render while `a` and `b` are the same values.',
  ],
  verbatim: ['{% verbatim %} … {% endverbatim %}', 'Text that may hold `{{` and `{%`.'],
};
