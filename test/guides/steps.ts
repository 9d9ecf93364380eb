import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

export const root = join(import.meta.dirname, '../..');

export const FORMS = ['Ingress', 'Gateway API'] as const;
export type Form = (typeof FORMS)[number];

/** What a reader does with a code block of a guide. Its language and the comment in its first line say which. */
export type Step = { readonly form?: Form } & (
  | { readonly kind: 'save'; readonly path: string; readonly text: string }
  | { readonly kind: 'run'; readonly command: string; readonly answer: string }
  | { readonly kind: 'log'; readonly line: string }
  /** Commands that the playground cannot run: they start a program, or need a cluster. */
  | { readonly kind: 'elsewhere'; readonly commands: readonly string[] }
  /** Values of the chart, which test/chart/docs.test.ts renders, and objects for other controllers. */
  | { readonly kind: 'cluster' }
);

export interface Guide {
  readonly page: string;
  readonly text: string;
  readonly steps: readonly Step[];
}

export const guides: readonly Guide[] = globSync('docs/{start,guides}/*.md', { cwd: root })
  .toSorted()
  .map((page) => {
    const text = readFileSync(join(root, page), 'utf8');
    const blocks = [...text.matchAll(/^```(\w*).*\n([\s\S]*?)^```/gm)];
    return { page, text, steps: blocks.flatMap(([, language, block]) => stepsOf(language!, block!)) };
  });

function stepsOf(language: string, text: string): readonly Step[] {
  const label = /^# (.*)/.exec(text)?.[1] ?? '';
  const form = FORMS.find((name) => name === label);
  const only = form === undefined ? {} : { form };
  if (language === 'mermaid') return [];
  if (language === 'log') return [{ kind: 'log', line: text.trim() }];
  if (language === 'console')
    return commandsOf(text).map((command) => ({ kind: 'run', ...command, ...only }));
  if (language === 'sh')
    return [{ kind: 'elsewhere', commands: text.replaceAll(/ +#.*/g, '').trim().split('\n') }];
  if (form !== undefined) return [{ kind: 'save', path: 'playground/objects/app.yaml', text, form }];
  if (/^(?:values\.yaml|In a cluster)/.test(label)) return [{ kind: 'cluster' }];
  const path = /^[\w/-]+\.yaml/.exec(label)?.[0];
  if (path === undefined)
    throw new Error(`the first line of this block does not say where it goes:\n${text}`);
  return [{ kind: 'save', path: path.replace(/^site\//, 'playground/objects/'), text }];
}

/** A command begins with `$ ` and continues after a backslash. The lines up to the next one are its answer. */
function commandsOf(text: string): readonly { command: string; answer: string }[] {
  return text
    .split(/^\$ /m)
    .slice(1)
    .map((part) => {
      const [command] = /^(?:.*\\\n)*.*/.exec(part)!;
      return { command, answer: part.slice(command.length).replace(/^\n/, '').trimEnd() };
    });
}

/** Matches the whole output. `…` stands for any text, and alone on a line for any number of lines. */
export function patternOf(answer: string): RegExp {
  const lines = answer.split('\n').map((line) => {
    if (line === '…') return '(?:.*\\n)*?';
    const literals = line.split('…').map((text) => text.replaceAll(/[\\^$.*+?()[\]{}|]/g, '\\$&'));
    return `${literals.join('.*')}\\n`;
  });
  return new RegExp(`^${lines.join('')}$`);
}
