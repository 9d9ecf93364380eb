import pLimit from 'p-limit';
import { Cancelled, type Finding, type Rendered, type RenderInput } from '../contract/index.ts';
import type { TimedVerdict, Pipeline, Rendering } from '../pipeline/index.ts';
import { overlay } from '../store/index.ts';
import { withChangedCertificates } from './changed-certificates.ts';
import { disjointGroups, type Change } from './disjoint-groups.ts';
import { footprintOf, partsAt } from './footprint.ts';
import { untilAllAbort } from './until-all-abort.ts';

/** A proposal that was rendered by itself, and waits for HAProxy's verdict. */
export interface Member extends Change {
  readonly rendering: Rendering;
  readonly signal: AbortSignal;
  readonly skipsCertificates: boolean;
  readonly answer: (haproxy: TimedVerdict) => void;
}

type Group = readonly Member[];

interface Checked {
  readonly rendered: Rendered;
  readonly haproxy: TimedVerdict;
  /** False if certificates were left out that a member wants checked. A refusal counts anyway. */
  readonly isComplete: boolean;
}

export interface SharedChecksOptions {
  readonly pipeline: Pick<Pipeline, 'renderCandidate' | 'askHaproxy'>;
  /** The state without any proposal, and its render. */
  readonly served: RenderInput;
  readonly base: Rendered;
}

const CHECKS_AT_ONCE = 2;

/** Gets HAProxy's verdict on many proposals with few checks: proposals that do not touch each other are rendered and checked together. */
export class SharedChecks {
  readonly #options: SharedChecksOptions;
  readonly #slots = pLimit(CHECKS_AT_ONCE);

  constructor(options: SharedChecksOptions) {
    this.#options = options;
  }

  /** Resolves when each member has its answer, or was cancelled. */
  async validate(members: Group): Promise<void> {
    await Promise.all(disjointGroups(members).map((group) => this.#settle(group)));
  }

  async #settle(group: Group): Promise<void> {
    const cleared = await this.#sift(group, false);
    if (cleared.length === 0) return;
    // If the search has cleared all, the fault lies in a pair of them, or in a certificate that it left out.
    await Promise.all(
      (cleared.length < group.length ? [cleared] : halves(group)).map((part) => this.#settle(part)),
    );
  }

  /**
   * Checks a group. After a refusal it denies the members that HAProxy's message names, or else searches by halves. The search leaves
   * out unchanged certificates, which take most of the time.
   * @returns The members that have passed only the search, and still need a complete check.
   */
  async #sift(members: Group, isSearch: boolean): Promise<Group> {
    const sift = async (groups: readonly Group[], search: boolean): Promise<Group> =>
      (await Promise.all(groups.map((group) => this.#sift(group, search)))).flat();
    const group = members.filter(({ signal }) => !signal.aborted);
    const checked = group.length === 0 ? [] : await this.#slots(() => this.#check(group, isSearch));
    if (!('haproxy' in checked)) return await sift(checked, isSearch);
    const { kind } = checked.haproxy.verdict;
    if (kind === 'passed' && !checked.isComplete) return group;
    if (group.length === 1) {
      group[0]!.answer(checked.haproxy);
      return [];
    }
    const rest = answerKnown(group, checked);
    return await sift(rest.length < group.length ? [rest] : halves(group), true);
  }

  /** HAProxy's verdict on a group, or the smaller groups to check in its place. */
  async #check(group: Group, isSearch: boolean): Promise<Checked | readonly Group[]> {
    const { pipeline, served, base } = this.#options;
    using waiting = untilAllAbort(group.map(({ signal }) => signal));
    const context = { signal: waiting.signal, caller: 'admission' } as const;
    try {
      const view = overlay(
        served.view,
        group.map(({ proposal }) => proposal),
      );
      const { candidate } =
        group.length === 1
          ? group[0]!.rendering
          : await pipeline.renderCandidate({ ...served, view }, context);
      const apart = group.length === 1 ? undefined : keptApart(group, base, candidate.rendered);
      if (apart !== undefined) return apart;
      const skips = group.every(({ skipsCertificates }) => skipsCertificates);
      const rendered =
        isSearch || skips ? withChangedCertificates(candidate.rendered, base.plan) : candidate.rendered;
      const haproxy = await pipeline.askHaproxy({ ...candidate, rendered }, context);
      return { rendered, haproxy, isComplete: skips || rendered === candidate.rendered };
    } catch (error) {
      if (error instanceof Cancelled && waiting.signal.aborted) return [];
      // Each has rendered by itself, so some of them fail only together.
      if (group.length > 1) return halves(group);
      throw error;
    }
  }
}

function halves(group: Group): readonly Group[] {
  const middle = Math.ceil(group.length / 2);
  return [group.slice(0, middle), group.slice(middle)];
}

/**
 * The joint render must have exactly the changes of all members, or HAProxy would not see what one of them causes by itself. That happens
 * if one wins a host or path over another. Returns smaller groups then, and otherwise undefined.
 */
function keptApart(group: Group, base: Rendered, joint: Rendered): readonly Group[] | undefined {
  const { parts } = footprintOf(base, joint);
  const isShown = ({ footprint }: Member): boolean =>
    footprint.parts.entries().every(([key, value]) => parts.has(key) && parts.get(key) === value);
  const { shown, hidden } = Object.groupBy(group, (member) => (isShown(member) ? 'shown' : 'hidden'));
  if (hidden !== undefined) return shown === undefined ? halves(group) : [shown, hidden];
  const expected = new Set(group.flatMap(({ footprint }) => [...footprint.parts.keys()]));
  return expected.size === parts.size ? undefined : halves(group);
}

/** Answers all members after a pass, and after a refusal those whose parts have an error. Returns the others. */
function answerKnown(group: Group, { rendered, haproxy }: Checked): Group {
  const { verdict } = haproxy;
  if (verdict.kind === 'interrupted') return group;
  const owners = new Map<Finding, Group>();
  for (const finding of verdict.findings) {
    const keys = partsAt(rendered, finding);
    owners.set(
      finding,
      group.filter(({ footprint }) => keys.some((key) => footprint.parts.has(key))),
    );
  }
  const rest: Member[] = [];
  for (const member of group) {
    const isOwn = (finding: Finding): boolean => owners.get(finding)!.includes(member);
    const isGeneral = (finding: Finding): boolean =>
      finding.severity === 'warning' && owners.get(finding)!.length === 0;
    const findings = verdict.findings.filter((finding) => isOwn(finding) || isGeneral(finding));
    if (verdict.kind === 'refused' && !findings.some(({ severity }) => severity === 'error'))
      rest.push(member);
    else member.answer({ ...haproxy, verdict: { kind: verdict.kind, findings } });
  }
  return rest;
}
