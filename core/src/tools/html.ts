/** Markup that `html` inserts as it is. Construct it only from constant text, such as a style sheet. */
export class Html {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

/** Lists are joined. `undefined` and `false` leave nothing, so that `${condition && html`…`}` works. */
export type HtmlValue = Html | string | number | false | undefined | readonly HtmlValue[];

/** Escapes text for the content of an element or for an attribute in quotes. */
export function escapeHtml(text: string): string {
  return text.replaceAll(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`);
}

/** A tag for template literals that escapes every value. Values do not belong into scripts, styles or the scheme of a URL. */
export function html(parts: TemplateStringsArray, ...values: readonly HtmlValue[]): Html {
  return new Html(parts.reduce((text, part, index) => text + markup(values[index - 1]) + part));
}

function markup(value: HtmlValue): string {
  if (value === undefined || value === false) return '';
  if (value instanceof Html) return value.text;
  return typeof value === 'object' ? value.map(markup).join('') : escapeHtml(String(value));
}
