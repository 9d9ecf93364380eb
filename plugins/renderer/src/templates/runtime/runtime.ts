import {
  type Clock,
  type GlobalInput,
  type Provenance,
  type RenderInput,
  type TemplateHelper,
  NO_CONTENTS,
  type ContentReader,
  type ContentRequest,
  type Contents,
  type JsonObject,
} from '@haptic/core/contract';
import { messageOf } from '@haptic/core/tools';
import type { KnownGlobal } from '../names/known.ts';
import { DeclarationLog } from './declaration-log.ts';
import { Declarations } from './declarations.ts';
import { pathOf } from './file-name.ts';
import { limits } from './limits.ts';
import { makingCost, walkingCost } from './costs.ts';
import type { StepCounter } from './step-counter.ts';
import { Memo, type MemoResults } from './memo.ts';
import { callMethod } from './methods.ts';
import { DeadlinePassed, RuleError, SiteError } from './site-error.ts';
import { bounded, boundedList, kindOf, text } from './values.ts';

/** A render reads the clock once in this many steps (units of work, such as loop iterations and calls). */
const STRIDE = 2_000;
/** Milliseconds after which a render pauses for other work. */
const PATIENCE = 10;

export interface RuntimeOptions {
  readonly input: RenderInput;
  readonly clock: Clock;
  readonly deadlineMs: number;
  readonly steps: number;
  readonly globals: readonly KnownGlobal[];
  /** Snippets that were compiled, but that the rendered configuration lacks. They yield nothing. */
  readonly absent: ReadonlySet<string>;
  /** The cached results of the previous render's `{% memo %}` blocks. */
  readonly memo: MemoResults | undefined;
  /** Formats a template position, given by its index, as `snippet:line:column`. */
  readonly where: (site: number) => string;
}

/** The state of one render: used steps and time, and its declarations. Compiled templates receive it as `rt`. */
export class Runtime implements StepCounter {
  readonly log: DeclarationLog = new DeclarationLog(this);
  readonly declarations: Declarations;
  readonly contents: ContentRequests;
  readonly memo: Memo;
  readonly absent: ReadonlySet<string>;
  /** Units of work done so far, such as loop iterations. When they reach `check`, compiled code calls `tick` to check limits and time. */
  steps = 0;
  check = STRIDE;
  #depth = 0;
  #breath: number;
  readonly #end: number;
  readonly #options: RuntimeOptions;
  readonly #input: GlobalInput;
  readonly #globals: unknown[];

  constructor(options: RuntimeOptions) {
    this.#options = options;
    this.absent = options.absent;
    const { config, view, fleet, contents } = options.input;
    this.contents = new ContentRequests(contents, options.where);
    this.#input = { config, view, fleet, settings: config.settings, contents: this.contents };
    this.#globals = Array.from({ length: options.globals.length }, () => undefined);
    this.memo = new Memo({ config, fleet }, options.memo, this.log);
    this.declarations = new Declarations(config.maps, this.log, this.memo);
    this.#breath = options.clock.now();
    this.#end = this.#breath + options.deadlineMs;
  }

  /** Checks the limits and the clock. Returns whether the render should pause. @throws SiteError, DeadlinePassed */
  tick(site: number): boolean {
    if (this.steps > this.#options.steps) {
      throw new SiteError(site, `the render takes more than ${this.#options.steps} steps`);
    }
    this.check = Math.min(this.steps + STRIDE, this.#options.steps + 1);
    const now = this.#options.clock.now();
    if (now >= this.#end) throw new DeadlinePassed(site);
    return now - this.#breath >= PATIENCE;
  }

  /** Called when the render continues after a pause. */
  resume(): void {
    this.#breath = this.#options.clock.now();
  }

  /** Counts a step at a place where the render cannot pause. */
  step(site: number): void {
    this.charge(1, site);
  }

  charge(size: number, site: number): void {
    this.steps += size;
    // If a pause is due, defer it to the next loop iteration or call.
    if (this.steps >= this.check && this.tick(site)) this.check = this.steps;
  }

  /** Called at the beginning of a macro or include. Returns whether the render should pause. */
  enter(site: number): boolean {
    if (++this.#depth > limits.depth) {
      throw new SiteError(site, `macros and includes call each other more than ${limits.depth} deep`);
    }
    return ++this.steps >= this.check && this.tick(site);
  }

  leave(): void {
    this.#depth--;
  }

  /** Counts the finished text of a macro, `set` block or section towards the render's output and step limits. */
  wrote(length: number, site: number): void {
    this.checkOutput(length, site);
    this.charge(length >> 1, site);
  }

  /** Counts the size of a new value and checks its limits. */
  #made(value: unknown, site: number): unknown {
    this.charge(makingCost(value), site);
    if (typeof value === 'string') return bounded(value, site);
    return Array.isArray(value) ? boundedList(value, site) : value;
  }

  checkOutput(length: number, site: number): void {
    if (length > limits.output)
      throw new SiteError(site, `the text becomes longer than ${limits.output} characters`);
  }

  /** A global, built when it is first read. */
  global(index: number, site: number): unknown {
    const known = this.#globals[index];
    if (known !== undefined) return known;
    const global = this.#options.globals[index]!;
    const built = guarded(
      () => global.build(this.#input, this.#options.input.current),
      site,
      `global "${global.name}" failed`,
    );
    this.#globals[index] = built;
    return built;
  }

  /** `helper(args)` */
  call(helper: TemplateHelper, args: readonly unknown[], site: number): unknown {
    this.step(site);
    for (const arg of args) this.charge(walkingCost(arg), site);
    return this.#made(
      guarded(() => helper.call(...args), site, '"{}" failed'),
      site,
    );
  }

  /** `value.name(args)` of plain data. */
  method(value: unknown, name: string, args: readonly unknown[], site: number): unknown {
    if (value == null) throw new SiteError(site, `"{}" is a call of a member of ${kindOf(value)}`);
    this.charge(1 + walkingCost(value), site);
    return this.#made(callMethod(value, name, args, site), site);
  }

  /** Calls a function of a template global, such as `resources.ingresses.list()`, or else a built-in method of plain data. */
  host(object: unknown, name: string, args: readonly unknown[], site: number): unknown {
    if (typeof object === 'object' && object !== null && Object.hasOwn(object, name)) {
      const member = (object as Record<string, unknown>)[name];
      if (typeof member === 'function') {
        this.contents.site = site;
        const result = guarded(
          () => (member as (...args: unknown[]) => unknown).apply(object, [...args]),
          site,
          '"{}" failed',
        );
        this.charge(1 + walkingCost(result), site);
        return result;
      }
    }
    return this.method(object, name, args, site);
  }

  fail(message: unknown, site: number): never {
    throw new RuleError(site, text(message, site));
  }

  warn(object: unknown, reason: unknown, message: unknown, site: number): undefined {
    this.declarations.warn(object, reason, message, site);
    return undefined;
  }

  path(kind: unknown, name: unknown, site: number): string {
    return pathOf(kind, name, site);
  }

  put(kind: unknown, name: unknown, content: unknown, provenance: Provenance, site: number): string {
    return this.declarations.put(kind, name, content, provenance, site);
  }
}

/** Attributes errors of helpers and globals to the site of the call. */
function guarded<T>(run: () => T, site: number, what: string): T {
  try {
    return run();
  } catch (error) {
    if (error instanceof SiteError || error instanceof DeadlinePassed) throw error;
    const message = messageOf(error);
    throw new SiteError(site, `${what}: ${message}`, { cause: error });
  }
}

interface Asked {
  readonly options: JsonObject;
  readonly optionsText: string;
  readonly site: number;
}

/** Gives a render access to fetched URL bodies and records which URLs it asks for. */
class ContentRequests implements ContentReader {
  /** Index of the template position of the running expression. */
  site = 0;
  readonly #contents: Contents;
  readonly #where: (site: number) => string;
  readonly #asked = new Map<string, Asked>();

  constructor(contents: Contents = NO_CONTENTS, where: (site: number) => string) {
    this.#contents = contents;
    this.#where = where;
  }

  read(key: string, options: JsonObject): string | undefined {
    const optionsText = JSON.stringify(options);
    const known = this.#asked.get(key);
    if (known === undefined) this.#asked.set(key, { options, optionsText, site: this.site });
    else if (known.optionsText !== optionsText) {
      throw new Error(
        `its options are ${optionsText}, but ${known.optionsText} at ${this.#where(known.site)}: one content has the same options everywhere`,
      );
    }
    return this.#contents.get(key);
  }

  /** Requests in the order of their first use. */
  list(): readonly ContentRequest[] {
    return Array.from(this.#asked, ([key, { options, site }]) => ({
      key,
      options,
      place: this.#where(site),
    }));
  }
}
