import {
  mkdtempSync,
  readFileSync,
  readdirSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { memoryLog } from '@haptic/core/testing';
import { sha256 } from '@haptic/core/tools';
import { inBackground } from '../background.ts';
import { FileTable } from './file-table.ts';
import { SpareTrees } from './spare-trees.ts';
import { UNKNOWN_RECORD, type Tree } from './tree.ts';
import type { Step } from '../steps.ts';
import { TreeStore } from './tree-store.ts';

function baseDir(): string {
  const dir = mkdtempSync(join(tmpdir(), 'haptic-trees-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  return dir;
}

function stage(store: TreeStore, files: Record<string, string>, sent = Object.keys(files)): Tree {
  const entries = Object.entries(files).map(([path, content]) => ({
    path,
    digest: sha256(Buffer.from(content)),
    size: content.length,
    kind: 'file',
    reloadOnChange: true,
  }));
  const contents = sent.map((path) => Buffer.from(files[path]!));
  return store.stage({
    record: {
      planId: 'p',
      textId: 't',
      binds: [],
      files: FileTable.of(entries),
      needsLoad: false,
      touchesWorker: false,
      plan: [],
      restoreTo: null,
    },
    contents: new Map(contents.map((content) => [sha256(content), content])),
  });
}

test('unchanged files are hard links, and a new tree changes no other tree', () => {
  const store = new TreeStore({ baseDir: baseDir() });
  const first = stage(store, { 'a/b': 'one', c: 'two' });
  store.point('current', first);
  const second = stage(store, { 'a/b': 'one', c: 'three' }, ['c']);
  const inode = (tree: Tree, path: string): number => statSync(join(tree.folder, path)).ino;
  expect(inode(second, 'a/b')).toBe(inode(first, 'a/b'));
  expect(readFileSync(join(first.folder, 'c'), 'utf8')).toBe('two');
  store.point('current', second);
  expect(readFileSync(join(store.workingDirectory, 'c'), 'utf8')).toBe('three');
});

test('a tree that cannot be built leaves nothing behind', () => {
  const dir = baseDir();
  const store = new TreeStore({ baseDir: dir });
  expect(() => stage(store, { a: 'one', b: 'two' }, ['a'])).toThrow('b: neither sent nor held');
  expect(readdirSync(join(dir, 'trees'))).toEqual([]);
});

test('the store knows no tree whose folder is gone, also if it listed the trees while one was being built', () => {
  const dir = baseDir();
  const onDisk = (): string[] => readdirSync(join(dir, 'trees')).toSorted();
  const seen = new Set<string>();
  const store = new TreeStore({ baseDir: dir, onStep: () => onDisk().forEach((name) => seen.add(name)) });
  for (let turn = 0; turn < 20; turn += 1) {
    store.point('current', stage(store, { a: String(turn) }));
    store.collect([]);
  }
  expect(() => stage(store, { a: 'not sent' }, [])).toThrow('neither sent nor held');
  expect([...seen].filter((name) => store.tree(name) !== undefined).toSorted()).toEqual(onDisk());
});

test('a file that changed on the disk is found, and is not linked into the next tree', () => {
  const store = new TreeStore({ baseDir: baseDir() });
  const tree = stage(store, { a: 'one' });
  store.point('current', tree);
  writeFileSync(join(tree.folder, 'a'), 'changed');
  expect(store.check(tree)).toEqual(['a']);
  expect(store.missing([...tree.record.files], new Map())).toEqual(['a']);
  expect(() => stage(store, { a: 'one' }, [])).toThrow('neither sent nor held');
});

test('removes unused trees and leftovers of killed processes, but no trees of the supervisor', () => {
  const dir = baseDir();
  const steps: Step[] = [];
  const store = new TreeStore({ baseDir: dir, onStep: (step) => void steps.push(step) });
  const trees = ['1', '2', '3', '4'].map((content) => stage(store, { a: content }));
  store.point('current', trees[0]!);
  store.point('lkg', trees[1]!);
  writeFileSync(join(dir, 'fence.json.123-0123abcd.tmp'), '');
  writeFileSync(join(dir, 'trees', 'agent-x.new'), '');
  writeFileSync(join(dir, 'trees', 'supervisor-x'), '');
  new TreeStore({ baseDir: dir }).collect([trees[2]!.id]);
  // The fourth is spare.
  expect(readdirSync(join(dir, 'trees')).toSorted()).toEqual(
    [...trees.map(({ id }) => id), 'supervisor-x'].toSorted(),
  );
  expect(readdirSync(dir).toSorted()).toEqual(['current', 'lkg', 'trees', 'trees-agent.log']);
  expect(steps).toContain('staged');
});

test('an unused tree is changed into the next one, and none of its old files remain', () => {
  const dir = baseDir();
  const store = new TreeStore({ baseDir: dir });
  const sets = [
    { 'a/b/c': '1', 'x/y': '1', same: 's', f: '1' },
    { a: '2', 'x/y': '1', same: 's', 'f/g': '2' },
    { 'a/b/c': '3', 'x/y': '1', same: 's', f: '3' },
    { a: '4', same: 's', 'f/g': '4' },
    { 'a/b': '5', 'x/y': '1', same: 's' },
  ];
  const inodes = new Set<number>();
  for (const files of sets) {
    const before = readdirSync(join(dir, 'trees'));
    const tree = stage(
      store,
      files,
      Object.keys(files).filter((path) => path !== 'same' || before.length === 0),
    );
    const entries = readdirSync(tree.folder, { recursive: true, withFileTypes: true });
    const read = entries
      .filter((entry) => entry.isFile())
      .map((entry) => join(entry.parentPath, entry.name))
      .map((path) => [path.slice(tree.folder.length + 1), readFileSync(path, 'utf8')]);
    expect(Object.fromEntries(read)).toEqual(files);
    inodes.add(statSync(join(tree.folder, 'same')).ino);
    store.point('current', tree);
    store.collect([]);
    expect(readdirSync(join(dir, 'trees')).length).toBeLessThanOrEqual(2);
  }
  expect(inodes.size).toBe(1);
});

test.each<[string, (folder: string, outside: string) => void]>([
  ['another file', (folder) => writeFileSync(join(folder, 'extra'), '')],
  [
    'a link out of the tree',
    (folder, outside) => {
      rmSync(join(folder, 'a'), { recursive: true });
      symlinkSync(outside, join(folder, 'a'));
    },
  ],
])('a spare tree with %s is not used', (_what, touch) => {
  const [dir, outside] = [baseDir(), baseDir()];
  const store = new TreeStore({ baseDir: dir });
  const first = stage(store, { 'a/b': '1' });
  store.point('current', first);
  const second = stage(store, { 'a/b': '2' });
  store.point('current', second);
  store.collect([]);
  touch(first.folder, outside);
  // Files that do no harm are found when the disk is looked at.
  store.check(second);
  const third = stage(store, { 'a/b': '3' });
  expect(readdirSync(third.folder)).toEqual(['a']);
  expect(readdirSync(outside)).toEqual([]);
  expect(readdirSync(join(dir, 'trees')).toSorted()).toEqual([second.id, third.id].toSorted());
});

test.each([
  ['is not JSON', () => '{"planId":', 'it is not JSON'],
  [
    'has an unknown format',
    (line: string) => line.replace('"format":1', '"format":7'),
    'it has format 7, expected 1',
  ],
  ['lacks a field', (line: string) => line.replace('"planId"', '"plan_id"'), 'planId: '],
])('a tree whose record %s can still be served, and the record is kept', (_, change, problem) => {
  const dir = baseDir();
  const store = new TreeStore({ baseDir: dir });
  const tree = stage(store, { a: 'one' });
  store.point('current', tree);
  const path = join(dir, 'trees-agent.log');
  const changed = `${change(readFileSync(path, 'utf8').trimEnd())}\n`;
  writeFileSync(path, changed);

  const log = memoryLog();
  const next = new TreeStore({ baseDir: dir, log });
  expect(next.pointer('current')).toEqual({ ...tree, record: UNKNOWN_RECORD });
  expect(JSON.stringify(log.records)).toContain(problem);
  next.collect([]);
  const second = stage(next, { a: 'two' });
  expect(readFileSync(join(next.workingDirectory, 'a'), 'utf8')).toBe('one');
  expect(readFileSync(`${path}.unreadable`, 'utf8')).toBe(changed);
  expect(new TreeStore({ baseDir: dir }).tree(second.id)?.record.planId).toBe('p');
});

test('a link that does not point at a tree is ignored', () => {
  const dir = baseDir();
  const store = new TreeStore({ baseDir: dir });
  symlinkSync('elsewhere', join(dir, 'current'));
  expect(store.pointer('current')).toBeUndefined();
  store.unpoint('current');
  expect(store.pointer('current')).toBeUndefined();
});

test('trees that the other process has removed are forgotten', () => {
  const base = baseDir();
  const agent = new TreeStore({ baseDir: base });
  const supervisor = new TreeStore({ baseDir: base, maker: 'supervisor' });
  const ids: string[] = [];
  for (let turn = 0; turn < 10; turn += 1) {
    const tree = stage(agent, { a: `${turn}` });
    agent.point('current', tree);
    agent.collect([]);
    ids.push(tree.id);
    // As after each death of HAProxy.
    expect(supervisor.pointer('current')?.id).toBe(tree.id);
  }
  const left = new Set(agent.all().map(({ id }) => id));
  expect(ids.filter((id) => supervisor.tree(id) !== undefined)).toEqual(ids.filter((id) => left.has(id)));
});

function largeStore() {
  const steps: Step[] = [];
  const store = new TreeStore({ baseDir: baseDir(), onStep: (step) => void steps.push(step) });
  const files = Object.fromEntries(Array.from({ length: 210 }, (_, at) => [`certs/${at}`, `${at}`]));
  const first = stage(store, files);
  store.point('current', first);
  const spares = new SpareTrees({
    trees: store,
    slowly: inBackground({ isBusy: false }, new AbortController().signal),
    betweenApplies: async (work) => work(),
  });
  return { steps, store, files, first, spares };
}

test('with spare trees the first changes of a large set touch only the changed files', async () => {
  const { steps, store, files, first, spares } = largeStore();
  await spares.provide();
  steps.length = 0;
  const trees = [first];
  for (const content of ['a', 'b', 'c', 'd']) {
    store.collect(trees.map(({ id }) => id));
    trees.push(stage(store, { ...files, 'certs/0': content }, ['certs/0']));
  }
  expect(steps.filter((step) => step === 'staged-file')).toHaveLength(4);
  const restarted = new TreeStore({ baseDir: store.baseDir });
  expect(restarted.all().map((tree) => restarted.check(tree))).toEqual([[], [], [], [], []]);
});

test.each<[string, (path: string) => void]>([
  ['changed', (path) => writeFileSync(path, 'damaged')],
  ['removed', (path) => rmSync(path)],
])('no spare tree is made of a set with a %s file', async (_what, damage) => {
  const { store, first, spares } = largeStore();
  damage(join(first.folder, 'certs/7'));
  store.check(first);
  await expect(spares.provide()).rejects.toThrow();
  expect(store.all()).toEqual([first]);
});
