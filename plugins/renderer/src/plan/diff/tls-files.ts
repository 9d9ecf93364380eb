import type { CrtListLine, FileEntry, RenderPlan } from '@haptic/core/contract';
import { changesIn, splices } from '@haptic/collections';
import { CRT_LINES, crtIndex } from '../crt-index.ts';
import { linesBeforeEquals, type LineBeforeEqual } from './equal-filters.ts';
import { lookup } from './lookup.ts';
import type { Steps } from './steps.ts';
import { changeOf } from './changes.ts';

type CrtLists = RenderPlan['crtLists'];

function names({ crtLists }: RenderPlan, path: string): boolean {
  return Object.values(crtLists).some(({ lines }) => crtIndex(lines).certificates.has(path));
}

/** Certificates that the crt-lists of one plan name and those of the other do not. */
function namedOnlyIn(plan: RenderPlan, other: RenderPlan): readonly string[] {
  const fresh = Object.entries(plan.crtLists).flatMap(
    ([path, { lines }]) =>
      changesIn(splices(lookup(other.crtLists, path)?.lines ?? [], lines, CRT_LINES)).added,
  );
  return [...new Set(fresh.map(({ certificate }) => certificate))].filter((path) => !names(other, path));
}

function mentions({ options }: CrtListLine, path: string): boolean {
  return options.split(/\s+/).includes(path);
}

function mentionsCa(lists: CrtLists, path: string): boolean {
  return Object.values(lists).some(({ lines }) => crtIndex(lines).words.has(path));
}

function unless(isNamed: boolean): { readonly ifLoaded?: true } {
  return isNamed ? {} : { ifLoaded: true };
}

/**
 * Plans the changes of certificates and CA files. HAProxy has loaded only the files that a crt-list or haproxy.cfg refers to, and the
 * plan does not know the references in haproxy.cfg. So adding or removing a file that is in no crt-list needs a reload, and new content
 * for it is set at run time only if HAProxy has loaded the file.
 */
export class TlsFiles {
  readonly #next: RenderPlan;
  readonly #before: RenderPlan;
  readonly #steps: Steps;
  #beforeEquals: readonly LineBeforeEqual[] | undefined;

  constructor(next: RenderPlan, before: RenderPlan, steps: Steps) {
    this.#next = next;
    this.#before = before;
    this.#steps = steps;
  }

  certificate(path: string, now: FileEntry | undefined, old: FileEntry | undefined): void {
    const reason = `certificate_${changeOf(now, old)}:${path}`;
    const [named, namedBefore] = [names(this.#next, path), names(this.#before, path)];
    if (now === undefined || old === undefined) {
      // A new or removed certificate needs a reload, unless a crt-list refers to it: then `mentions()` plans a runtime command.
      if (!(now === undefined ? namedBefore : named)) this.#steps.reload(reason);
    } else if (now.digest === old.digest) {
      return;
    } else if (this.#isBeforeEqual(({ line, ofAnother }) => ofAnother && line.certificate === path)) {
      this.#steps.reload(reason);
    } else if (named === namedBefore) {
      this.#steps.run('tls', reason, { op: 'cert.set', path, ...unless(named) });
    }
  }

  ca(path: string, now: FileEntry | undefined, old: FileEntry | undefined): void {
    const reason = `ca_${changeOf(now, old)}:${path}`;
    const steps = this.#steps;
    if (now !== undefined && old !== undefined) {
      if (now.digest === old.digest) return;
      const isNamed = mentionsCa(this.#next.crtLists, path);
      if (this.#isBeforeEqual(({ line }) => mentions(line, path))) steps.reload(reason);
      else steps.run('tls', reason, { op: 'ca.set', path, ...unless(isNamed) });
    } else if (!mentionsCa((now === undefined ? this.#before : this.#next).crtLists, path)) {
      steps.reload(reason);
    } else if (now === undefined) {
      steps.run('tls-gone', reason, { op: 'ca.del', path });
    } else {
      steps.run('tls', reason, { op: 'ca.add', path });
    }
  }

  /** Plans `cert.add` for certificates that are newly in a crt-list, and `cert.del` for those that are no longer in any. */
  mentions(): void {
    for (const path of namedOnlyIn(this.#next, this.#before))
      this.#steps.run('tls', `certificate_added:${path}`, { op: 'cert.add', path });
    for (const path of namedOnlyIn(this.#before, this.#next))
      this.#steps.run('tls-gone', `certificate_removed:${path}`, { op: 'cert.del', path });
  }

  #isBeforeEqual(condition: (entry: LineBeforeEqual) => boolean): boolean {
    this.#beforeEquals ??= linesBeforeEquals(this.#next.crtLists);
    return this.#beforeEquals.some(condition);
  }
}
