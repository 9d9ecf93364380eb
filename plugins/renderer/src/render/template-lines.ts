import {
  isSecretPlace,
  MAIN_CONFIG,
  type MergedConfig,
  type Provenance,
  type Rendered,
} from '@haptic/core/contract';
import { matchesGlob } from '../templates/glob.ts';

/** A line of a template, as the texts between its tags. */
interface TemplateLine {
  readonly snippet: string;
  readonly line: number;
  readonly parts: readonly string[];
  /** The number of literal characters in the line, outside of template tags. */
  readonly weight: number;
}

interface Snippet {
  readonly lines: readonly TemplateLine[];
  /** The names of the snippets that this snippet includes or imports. They may contain the wildcard `*`. */
  readonly includes: readonly string[];
}

const TAG = /\{\{[\s\S]*?\}\}|\{%[\s\S]*?%\}|\{#[\s\S]*?#\}/g;
const INCLUDE = /\{%-?\s*(?:include|import)\s+"([^"]+)"/g;
/** A wildcard for text that is known only at render time. */
const ANY = '\0';
const STATEMENT = '\x01';

function readSnippet(snippet: string, template: string): Snippet {
  // Replace each tag by a placeholder with the same number of newlines, to keep line numbers.
  const text = template.replaceAll(
    TAG,
    (tag) => (tag.startsWith('{%') ? STATEMENT : ANY) + tag.replaceAll(/[^\n]/g, ''),
  );
  const lines = text.split('\n').map((line, index): TemplateLine => {
    // Treat text between two `{% %}` tags on one line as unknown, since it may be conditional or repeated.
    const known = line.replace(/\x01(?:.*\x01)?/, ANY).replaceAll(/\s*\0\s*/g, ANY);
    const parts = known.trim().split(ANY);
    return { snippet, line: index + 1, parts, weight: parts.join('').length };
  });
  return {
    lines: lines.filter(({ weight }) => weight > 0),
    includes: Array.from(template.matchAll(INCLUDE), ([, name]) => name!),
  };
}

/** Finds the template line that a rendered line comes from. Parses the templates on the first call. */
export class TemplateLines {
  readonly #config: MergedConfig;
  readonly #snippets = new Map<string, Snippet>();

  constructor(config: MergedConfig) {
    this.#config = config;
  }

  /**
   * Finds the snippet that wrote the rendered line `text`, among `declared.snippet` and all that it includes. If several snippets may
   * have written the line, returns `declared` unchanged, because a wrong name would mislead.
   */
  innermost(declared: Provenance, text: string): Provenance {
    const found = this.#reachable(declared.snippet).flatMap(({ lines }) =>
      lines.filter(({ parts }) => matchesGlob(text.trim(), parts)),
    );
    const most = Math.max(...found.map(({ weight }) => weight));
    const [best, ...others] = found.filter(({ weight }) => weight === most);
    if (best === undefined || others.some(({ snippet }) => snippet !== best.snippet)) return declared;
    const { snippet, line } = best;
    const { source } = this.#contentOf(snippet)!.origin;
    return Object.freeze({ ...declared, snippet, source, line });
  }

  /** The snippet and everything that it includes, at any depth. */
  #reachable(start: string): readonly Snippet[] {
    const names = new Set([start]);
    const known = Object.keys(this.#config.templateSnippets);
    for (const name of names) {
      for (const included of this.#read(name)?.includes ?? []) {
        const parts = included.split('*');
        for (const other of known) if (matchesGlob(other, parts)) names.add(other);
      }
    }
    return [...names].flatMap((name) => this.#read(name) ?? []);
  }

  #contentOf(name: string): MergedConfig['haproxyConfig'] | undefined {
    const { haproxyConfig, templateSnippets } = this.#config;
    if (name === 'haproxyConfig') return haproxyConfig;
    return Object.hasOwn(templateSnippets, name) ? templateSnippets[name] : undefined;
  }

  #read(name: string): Snippet | undefined {
    const known = this.#snippets.get(name);
    const content = this.#contentOf(name);
    if (known !== undefined || content === undefined) return known;
    const snippet = readSnippet(name, content.template.replaceAll('\r\n', '\n'));
    this.#snippets.set(name, snippet);
    return snippet;
  }
}

/**
 * Wraps a render so that `locate` names the included snippet that wrote a line of haproxy.cfg, not just its section. Lines of secret
 * sections keep the section's location, because that location is how error messages about them are recognised and redacted.
 */
export function tracedToSnippets(rendered: Rendered, templates: TemplateLines): Rendered {
  let lines: readonly string[] | undefined;
  return Object.freeze({
    ...rendered,
    locate(path: string, line: number) {
      const declared = rendered.locate(path, line);
      if (declared === undefined || path !== MAIN_CONFIG || isSecretPlace(rendered, path, line))
        return declared;
      lines ??= new TextDecoder().decode(rendered.files.read(MAIN_CONFIG)).split('\n');
      return templates.innermost(declared, lines[line - 1] ?? '');
    },
  });
}
