import { didYouMean, filePath, type NamedFileKind } from '@haptic/core/contract';
import { shown } from './escape.ts';
import { SiteError } from './site-error.ts';
import { kindOf } from './values.ts';
import { fileKeywords } from '../text/directives.ts';

const fileName = /^[\w][\w.-]*$/;
const fileKinds: readonly string[] = [
  'map',
  'file',
  'certificate',
  'crt-list',
  'ca',
  'ticket-keys',
  'token-key',
];

export function checkFileName(name: unknown, site: number): string {
  if (typeof name === 'string' && fileName.test(name) && name.length <= 200) return name;
  const found = typeof name === 'string' ? shown(name) : kindOf(name);
  throw new SiteError(site, `the name of a file is ${found}, expected letters, digits and . _ -`);
}

/** `path(kind, name)`: the path of a named file. */
export function pathOf(kind: unknown, name: unknown, site: number): string {
  if (typeof kind !== 'string' || !fileKinds.includes(kind)) {
    const hint = typeof kind === 'string' ? didYouMean(kind, fileKinds) : '';
    throw new SiteError(site, `the kind of a file is one of ${fileKinds.join(', ')}${hint}`);
  }
  return filePath(kind as NamedFileKind, checkFileName(name, site));
}

/** Matches paths from `path(kind, name)` and names of built-in files such as `@system-ca`. */
const ownFile = /^(?:@[\w.-]+|(?:\w[\w.-]*\/)*\w[\w.-]*)$/;

/** The first file argument, such as the word after `ca-file`, that could point outside the rendered files, as `/etc/x` or `../x` do. */
export function foreignFile(words: readonly string[]): string | undefined {
  return words.find((word, i) => i > 0 && fileKeywords.has(words[i - 1]!) && !ownFile.test(word));
}
