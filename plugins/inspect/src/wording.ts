/** `1 pod`, `3,000 pods`. */
export function counted(count: number, noun: string): string {
  return `${numberText(count)} ${noun}${count === 1 ? '' : 's'}`;
}

/** `3,000`. */
export function numberText(count: number): string {
  return String(count).replaceAll(/\B(?=(?:\d{3})+$)/g, ',');
}

/** `a, b, c and 4 more`. */
export function listed(items: readonly string[], most = 5): string {
  return items.slice(0, most).join(', ') + (items.length > most ? ` and ${items.length - most} more` : '');
}

/** Escapes control characters except line feeds and tabs, so that a tenant's text cannot send escape sequences to a terminal. */
export function printable(text: string): string {
  return text.replaceAll(
    /(?![\n\t])\p{Cc}/gu,
    (character) => `\\x${character.charCodeAt(0).toString(16).padStart(2, '0')}`,
  );
}

/** Quotes a word for a shell. Users paste suggested commands, and names from files are not validated by an API server. */
export function shellWord(word: string): string {
  return /^[\w./:-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;
}

/** A short label for the result of a request: `served`, `404`, or `10 % 503` for one share of a weighted route. */
export function endingLabel({
  status,
  backend,
  percent,
}: {
  readonly status?: number;
  readonly backend?: string;
  readonly percent: number;
}) {
  const isGood = status === undefined ? backend !== undefined : status < 400;
  const word = status ?? (isGood ? 'served' : 'closed');
  return { tone: isGood ? 'good' : 'bad', label: `${percent < 100 ? `${percent} % ` : ''}${word}` } as const;
}
