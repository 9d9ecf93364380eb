import { describeRef, Refused, refOf, RESOURCE_SOURCE, type KubeObject } from '@haptic/core/contract';
import { createHooks, createLogger, Host } from '@haptic/core/host';
import type { DiffReport } from '@haptic/inspect/client';
import { configResource, libraryResource } from '@haptic/kube';
import sourceFile from '@haptic/source-file';
import type { RemoteStatus } from '@haptic/inspection/remote';
import { logLines } from '../up/log-lines.ts';
import { openRemote } from './ask.ts';
import type { CommandRun } from './run.ts';
import type { DiffFlags } from './target.ts';

/** Asks a controller what would change if the objects of a folder were applied. Sends only objects that the controller watches. */
export async function diffObjects(
  folder: string,
  { flags, terminal, signal }: CommandRun<DiffFlags>,
): Promise<DiffReport> {
  const log = createLogger({ level: 'error', destination: logLines(terminal), pretty: false });
  const options = { resources: [folder], watch: false, strict: true };
  await using host = await Host.start({
    hooks: createHooks(),
    observers: [],
    plugins: [{ plugin: sourceFile, options }],
    log,
  });
  const read = async (watches: RemoteStatus['watches']): Promise<Record<string, readonly KubeObject[]>> => {
    const found: Record<string, readonly KubeObject[]> = {};
    await host
      .use(RESOURCE_SOURCE)
      .watch(
        watches,
        { replace: (name, list) => void (found[name] = list), apply() {}, notServed() {} },
        signal,
      );
    return found;
  };
  await using remote = await openRemote(flags, terminal, signal);
  const { watches } = await remote.ask<RemoteStatus>('status', {}, signal);
  const objects = await read(watches);
  const [config] = Object.values(await read(CONFIG_KINDS)).flat();
  if (config !== undefined)
    throw new Refused(`${describeRef(refOf(config))} is configuration; compare its folder with --new-config`);
  const report = await remote.ask<DiffReport>('diff', { objects, text: flags.text }, signal);
  if (Object.values(objects).flat().length === 0)
    terminal.err(`${folder} has no object that the controller watches`);
  return report;
}

const CONFIG_KINDS = Object.fromEntries(
  [configResource, libraryResource].map(({ apiVersion, resource }) => [
    resource,
    {
      apiVersions: [apiVersion],
      resources: resource,
      namespaces: [],
      optional: true,
      indexBy: [],
      ignoreFields: [],
      admission: false,
      debounce: 0,
    },
  ]),
);
