import type { ApplyMessage, Prelude } from '@haptic/agent/protocol';
import type { Rendered } from '@haptic/core/contract';
import type { Deployer } from './deployer.ts';
import type { World } from './world.ts';

/** An apply during which a fault occurs. */
export interface Attempt {
  readonly message: ApplyMessage;
  readonly prelude?: Prelude | undefined;
  readonly before: Rendered;
  /** The final state: the same as `before` if HAProxy refuses the files. */
  readonly after: Rendered;
  readonly worldAfter: World;
  /** For a roll back: if a restart loads the current files, they become the last known good, and the roll back changes nothing. */
  readonly worldProven?: World;
  /** All states that may be in place in between. */
  readonly passing: readonly Rendered[];
}

/** A kind of apply. */
export interface Scenario {
  readonly name: string;
  /** Options of the agent. */
  readonly options: Readonly<Record<string, string>>;
  /** The answer without a fault. */
  readonly outcome: string;
  /** Possible answers to a repeat after a fault. */
  readonly repeats: readonly string[];
  /** Prepares a change of the deployed world; each number gives another one. */
  prepare(deployer: Deployer, world: World, number: number): Promise<Attempt>;
}

export interface Texts {
  readonly pem: string;
  readonly otherPem: string;
}

/** Differs from the world of the former number in everything that operations can change. */
export function worldOf(number: number, { pem, otherPem }: Texts): World {
  const odd = number % 2 === 1;
  const servers = { a: { port: 1, weight: (number % 7) + 1 }, [`s${number}`]: { port: 2 } };
  return {
    backends: { app: { body: 'balance roundrobin\n', servers } },
    hosts: { 'a.test': 'app', [`h${number}.test`]: 'app' },
    leaves: { app: String(number) },
    certificates: { a: odd ? pem : otherPem, ...(odd && { b: otherPem }) },
    crtLines: [
      { certificate: 'a', options: '', sni: ['a.test'] },
      ...(odd ? [{ certificate: 'b', options: 'alpn h2', sni: ['b.test'] }] : []),
    ],
  };
}

/** HAProxy refuses this operation after the former ones succeeded. */
const refusedOp = { op: 'map.set', map: 'maps/hosts.map', key: 'nowhere.test', value: 'app' } as const;

interface Bend {
  /** An invalid directive for the frontend. The operations are made without it. */
  readonly bogus?: string;
  readonly refusedOp?: true;
  /** Without a prelude, as controllers of earlier releases send it. */
  readonly filesFirst?: true;
}

async function towards(deployer: Deployer, world: World, to: World, bend: Bend = {}): Promise<Attempt> {
  const { applied: before } = deployer;
  if (before === undefined) throw new Error('deploy something first');
  const refused = bend.bogus !== undefined;
  const next = deployer.render(refused ? { ...to, extra: bend.bogus } : to);
  const plan = await deployer.plan(bend.refusedOp ? deployer.render(to) : next);
  const message = deployer.message(next, bend.refusedOp ? { ...plan, ops: [...plan.ops, refusedOp] } : plan);
  return {
    message,
    prelude: bend.filesFirst ? undefined : deployer.prelude(next, message),
    before,
    after: refused ? before : next,
    worldAfter: refused ? world : to,
    passing: [before, next],
  };
}

const header = (number: number): string => `http-response set-header x-generation ${number}`;

/** Changes `extra`, which needs a reload. */
function loadable(number: number, texts: Texts): World {
  return { ...worldOf(number, texts), extra: header(number) };
}

/** Keeps `extra`, so that operations are enough. */
function changeable(number: number, texts: Texts, { extra }: World): World {
  return { ...worldOf(number, texts), ...(extra !== undefined && { extra }) };
}

async function deployed(deployer: Deployer, world: World, outcome: string): Promise<Rendered> {
  const { reply } = await deployer.deploy(world);
  if (reply.body.outcome !== outcome) throw new Error(`expected ${outcome}: ${JSON.stringify(reply)}`);
  return deployer.applied!;
}

export function scenarios(texts: Texts): readonly Scenario[] {
  return [
    {
      name: 'a reload',
      options: {},
      outcome: 'reload',
      repeats: ['reload'],
      prepare: (deployer, world, n) => towards(deployer, world, loadable(n, texts)),
    },
    {
      name: 'operations',
      options: {},
      outcome: 'runtime',
      repeats: ['runtime', 'reload', 'noop', 'scheduled'],
      prepare: (deployer, world, n) => towards(deployer, world, changeable(n, texts, world)),
    },
    {
      name: 'operations after their files',
      options: {},
      outcome: 'runtime',
      repeats: ['runtime', 'reload', 'noop', 'scheduled'],
      prepare: (deployer, world, n) =>
        towards(deployer, world, changeable(n, texts, world), { filesFirst: true }),
    },
    {
      name: 'operations of which one is refused',
      options: {},
      outcome: 'reload',
      repeats: ['reload', 'noop', 'scheduled'],
      prepare: (deployer, world, n) =>
        towards(deployer, world, changeable(n, texts, world), { refusedOp: true }),
    },
    {
      name: 'a refused reload',
      options: {},
      outcome: 'rejected',
      repeats: ['rejected'],
      prepare: (deployer, world, n) => towards(deployer, world, loadable(n, texts), { bogus: `bogus-${n}` }),
    },
    {
      name: 'a refused reload after operations',
      options: {},
      outcome: 'rejected',
      repeats: ['rejected'],
      prepare: (deployer, world, n) =>
        towards(deployer, world, changeable(n, texts, world), { bogus: `bogus-${n}`, refusedOp: true }),
    },
    {
      name: 'a way back',
      options: {},
      outcome: 'reload',
      repeats: ['reload', 'noop', 'file_only'],
      prepare: async (deployer, _world, n) => {
        const worldAfter = loadable(n, texts);
        const after = await deployed(deployer, worldAfter, 'reload');
        const worldProven = changeable(n + 1, texts, worldAfter);
        const before = await deployed(deployer, worldProven, 'runtime');
        const message = deployer.revert();
        return { message, before, after, worldAfter, worldProven, passing: [before, after] };
      },
    },
    {
      name: 'a reload that waits for its turn',
      options: { 'reload-interval-min': '1500' },
      outcome: 'scheduled',
      repeats: ['scheduled', 'reload'],
      prepare: async (deployer, _world, n) => {
        const first = loadable(n, texts);
        await deployer.deploy(first);
        return towards(deployer, first, loadable(n + 1, texts));
      },
    },
  ];
}
