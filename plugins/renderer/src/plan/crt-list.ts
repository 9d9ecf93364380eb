import { didYouMean, filePath, type CrtList, type CrtListLine } from '@haptic/core/contract';
import type { CrtLineDeclaration, RenderOutput } from '../templates/output.ts';
import { fileNameFault, filePart, type FilePart } from './file-part.ts';
import type { Problems } from './problems.ts';
import { factsOf, type TextFacts } from './text-facts.ts';

/** crt-lists have neither quotes nor escapes. Brackets are special everywhere and can hang HAProxy's parser. */
const FILTER = /^!?[A-Za-z0-9_.*/-]+$/;
const OPTIONS = /^[^[\]\0-\x1f\x7f]*$/;

/** HAProxy refuses to start with longer lines. */
const LONGEST_LINE = 65_000;

/** Why the line is not valid in a crt-list; undefined if it is. */
function crtLineFault({ options, sni, certificate }: CrtLineDeclaration): string | undefined {
  const filter = sni.find((name) => !FILTER.test(name));
  if (filter !== undefined)
    return `SNI filter ${JSON.stringify(filter.slice(0, 200))} must match ${FILTER.source}`;
  if (!OPTIONS.test(options)) return 'its options hold a bracket or a control character';
  const length = certificate.length + options.length + sni.reduce((sum, name) => sum + name.length + 1, 0);
  return length > LONGEST_LINE ? `it is longer than ${LONGEST_LINE} bytes` : undefined;
}

/** Expects a valid line. */
function lineText({ certificate, options, sni }: CrtListLine): string {
  return `${certificate}${options && ` [${options}]`}${sni.length > 0 ? ' ' : ''}${sni.join(' ')}\n`;
}

export interface BuiltCrtList extends FilePart {
  readonly record: CrtList;
}

/** Compares by identity first, because a memo returns identical objects. */
const known = new WeakMap<CrtLineDeclaration, CrtListLine>();
const valid = new WeakSet<CrtLineDeclaration>();

function lineOf(declaration: CrtLineDeclaration): CrtListLine {
  const line = known.get(declaration);
  if (line !== undefined) return line;
  const { certificate, options, sni } = declaration;
  const fresh = Object.freeze({
    certificate: filePath('certificate', certificate),
    options: options.trim(),
    sni: Object.freeze([...sni]),
  });
  known.set(declaration, fresh);
  return fresh;
}

/** A list with its text. */
export interface WrittenCrtList {
  readonly record: CrtList;
  readonly text: string;
  readonly facts: TextFacts;
}

interface CrtListMemo {
  /** By name. */
  readonly crtLists: Map<string, WrittenCrtList>;
}

/** Returns the list of the last render if it is equal, as after the renewal of a certificate. */
function written(lines: readonly CrtListLine[], before: WrittenCrtList | undefined): WrittenCrtList {
  const old = before?.record.lines;
  const isSame =
    old?.length === lines.length &&
    lines.every((line, at) => line === old[at] || lineText(line) === lineText(old[at]!));
  if (isSame) return before!;
  const text = lines.map(lineText).join('');
  const facts = factsOf(text);
  return { text, facts, record: Object.freeze({ lines: Object.freeze(lines), digest: facts.digest }) };
}

function build(name: string, declared: readonly CrtLineDeclaration[], memo: CrtListMemo): BuiltCrtList {
  const list = written(declared.map(lineOf), memo.crtLists.get(name));
  memo.crtLists.set(name, list);
  const { text, facts, record } = list;
  const path = filePath('crt-list', name);
  const file = { path, kind: 'crt-list', reloadOnChange: true, secret: false } as const;
  const content = { text: () => text, locate: (line: number) => declared[line - 1]?.provenance };
  return { ...filePart(file, facts, content), record };
}

export function buildCrtLists(
  output: RenderOutput,
  memo: CrtListMemo,
  problems: Problems,
): readonly BuiltCrtList[] {
  const certificates = new Set(output.certificates.map(({ name }) => name));
  const lists = new Map<string, CrtLineDeclaration[]>();
  for (const line of output.crtLines) {
    const fault = valid.has(line) ? undefined : (fileNameFault(line.list) ?? crtLineFault(line));
    if (fault === undefined) valid.add(line);
    else problems.add(line.provenance, `line of crt-list "${line.list}": ${fault}`);
    if (!certificates.has(line.certificate)) {
      const hint = didYouMean(line.certificate, certificates);
      problems.add(
        line.provenance,
        `crt-list "${line.list}": no certificate is named "${line.certificate}"${hint}`,
      );
    }
    const lines = lists.get(line.list);
    if (lines === undefined) lists.set(line.list, [line]);
    else lines.push(line);
  }
  for (const name of memo.crtLists.keys()) if (!lists.has(name)) memo.crtLists.delete(name);
  return [...lists].map(([name, lines]) => build(name, lines, memo));
}
