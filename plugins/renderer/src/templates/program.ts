import {
  Bug,
  Cancelled,
  type Clock,
  ContentMissing,
  type MergedConfig,
  type PlannedEvent,
  type Provenance,
  RenderAwaitsContent,
  RenderError,
  type RenderInput,
  RenderTimeout,
  type StoreView,
  type TemplateContent,
} from '@haptic/core/contract';
import type { Pool } from './codegen/pool.ts';
import type { RenderOutput } from './output.ts';
import { outputOf } from './runtime/declared.ts';
import type { MemoResults } from './runtime/memo.ts';
import { limits } from './runtime/limits.ts';
import { Runtime } from './runtime/runtime.ts';
import { withoutSecretValues } from './runtime/secret-values.ts';
import { DeadlinePassed, RuleError, SiteError } from './runtime/site-error.ts';
import { pemRefusal } from './runtime/pem.ts';
import type { TemplateSource } from './source.ts';

export interface RenderOptions {
  /** Checked at every pause of the render. An aborted render has no result. */
  readonly signal: AbortSignal;
  readonly deadlineMs: number;
  readonly clock: Clock;
  /** Limit of loop iterations and calls. */
  readonly steps?: number;
}

/** A compiled template: yields where the render may pause, returns its text. */
export type UnitFunction = (rt: Runtime, call: number) => Generator<undefined, string | undefined, undefined>;

interface FileRoot {
  readonly name: string;
  readonly run: UnitFunction;
  readonly source: TemplateSource;
}

/** The entry points of a compiled configuration: the main template and those of files, sorted by name. */
export interface Roots {
  readonly main: UnitFunction;
  readonly files: readonly FileRoot[];
  readonly certificates: readonly FileRoot[];
  readonly resources: readonly FileRoot[];
}

/** The result of a compilation. It has no state, so several programs can run it. */
export interface Code {
  readonly config: MergedConfig;
  readonly roots: Roots;
  readonly pool: Pool;
  /** A warning for each snippet that no template includes. Every render reports them. */
  readonly unused: ReadonlyMap<string, PlannedEvent>;
  /** For each template, the snippets that it includes or imports by their exact names. */
  readonly named: ReadonlyMap<TemplateContent, readonly string[]>;
}

/** Longest text of an expression in a message. */
const EXPRESSION_WIDTH = 60;

/** The compiled templates of a configuration. Rendering is a pure function of its input; caching never changes the result. */
export class Program {
  readonly #config: MergedConfig;
  readonly #roots: Roots;
  readonly #pool: Pool;
  readonly #warnings: readonly PlannedEvent[];
  readonly #absent: ReadonlySet<string>;
  /** The cached `{% memo %}` results of the last complete render. */
  #memo: MemoResults | undefined;

  /** @param config That of the code, or one with fewer templates (see `Compiler`). */
  constructor(config: MergedConfig, { roots, pool, unused, config: whole }: Code) {
    const present = (group: 'files' | 'sslCertificates' | 'k8sResources', all: readonly FileRoot[]) =>
      all.filter(({ name }) => Object.hasOwn(config[group], name));
    this.#absent = new Set(
      Object.keys(whole.templateSnippets).filter((name) => !Object.hasOwn(config.templateSnippets, name)),
    );
    this.#warnings = [...unused].flatMap(([name, warning]) => (this.#absent.has(name) ? [] : warning));
    this.#config = config;
    this.#roots = {
      main: roots.main,
      files: present('files', roots.files),
      certificates: present('sslCertificates', roots.certificates),
      resources: present('k8sResources', roots.resources),
    };
    this.#pool = pool;
  }

  /**
   * @throws RenderError for a mistake in a template or in its data, with the place and, if known, the objects.
   * @throws RenderAwaitsContent if the render needs a URL body that has not been fetched yet.
   * @throws RenderTimeout at the deadline; Cancelled when the signal aborts.
   */
  async render(input: RenderInput, options: RenderOptions): Promise<RenderOutput> {
    const { signal, clock, deadlineMs, steps = limits.steps } = options;
    const rt = new Runtime({
      input,
      clock,
      deadlineMs,
      steps,
      globals: this.#pool.globals,
      absent: this.#absent,
      memo: this.#memo,
      where: (site) => {
        const { source, start } = this.#pool.sites[site]!;
        return source.where(start);
      },
    });
    const run = async (unit: UnitFunction): Promise<string> => {
      const rendering = unit(rt, 0);
      for (;;) {
        if (signal.aborted) throw new Cancelled('the render was cancelled', { cause: signal.reason });
        const result = rendering.next();
        if (result.done === true) return result.value ?? '';
        await pause();
        rt.resume();
      }
    };
    for (const warning of this.#warnings) rt.log.add('events', warning);
    try {
      await run(this.#roots.main);
      for (const file of this.#roots.files) this.#file(rt, file, await run(file.run));
      for (const file of this.#roots.certificates) this.#certificate(rt, file, await run(file.run));
      for (const file of this.#roots.resources) {
        const resource = { name: file.name, text: await run(file.run), provenance: startOf(file.source) };
        rt.log.add('k8sResources', resource);
      }
    } catch (error) {
      throw this.#translated(error, rt, { deadlineMs, view: input.view });
    }
    this.#memo = rt.memo.results;
    return outputOf(rt.log.runs, rt.contents.list());
  }

  #file(rt: Runtime, { name, source }: FileRoot, text: string): void {
    const { reloadOnChange } = this.#config.files[name]!;
    const provenance = startOf(source);
    rt.log.add('files', {
      kind: 'file',
      name,
      text,
      reloadOnChange,
      secret: false,
      provenance,
    });
  }

  #certificate(rt: Runtime, { name, source }: FileRoot, pem: string): void {
    const why = pemRefusal(pem);
    if (why !== undefined) throw new RenderError(source.problem(0, `the certificate ${why}`), []);
    const text = pem.endsWith('\n') ? pem : `${pem}\n`;
    rt.log.add('certificates', { name, pem: text, provenance: startOf(source) });
  }

  /** Turns a runtime error into a message with the position in the template. */
  #translated(
    error: unknown,
    rt: Runtime,
    { deadlineMs, view }: { readonly deadlineMs: number; readonly view: StoreView },
  ): unknown {
    if (error instanceof SiteError) {
      const { source, start, end } = this.#pool.sites[error.site]!;
      const expression = source.text.slice(start, end).replaceAll(/\s+/g, ' ');
      const short =
        expression.length > EXPRESSION_WIDTH ? `${expression.slice(0, EXPRESSION_WIDTH - 1)}…` : expression;
      const redacted = withoutSecretValues(error.message, view, rt.declarations.isSecret);
      const message = redacted.replace('{}', () => short);
      const isRule = error instanceof RuleError;
      const problem = { ...source.problem(start, message), ...(isRule && { isRule }) };
      const requests = rt.contents.list();
      const { cause } = error;
      if (cause instanceof ContentMissing) return new RenderAwaitsContent(problem, requests, { cause });
      // The cause is dropped if the message was redacted, because it may contain the secret.
      return new RenderError(problem, rt.declarations.objects, {
        requests,
        ...(redacted === error.message && { cause }),
      });
    }
    if (error instanceof DeadlinePassed) {
      const { source, start } = this.#pool.sites[error.site]!;
      return new RenderTimeout(source.where(start), deadlineMs);
    }
    // A string or the stack exceeded the limit of the engine. Both are errors of a template.
    if (error instanceof RangeError) {
      const problem = { where: '', message: `the render needs more than there is: ${error.message}` };
      return new RenderError(problem, rt.declarations.objects);
    }
    if (error instanceof TypeError || error instanceof ReferenceError) {
      return new Bug(`compiled template failed: ${error.message}`, { cause: error });
    }
    return error;
  }
}

function startOf({ name, owner }: TemplateSource): Provenance {
  return { snippet: name, source: owner, line: 1, objects: [] };
}

/** Lets other pending callbacks run. */
function pause(): Promise<void> {
  return new Promise((resolve) => {
    setImmediate(resolve);
  });
}
