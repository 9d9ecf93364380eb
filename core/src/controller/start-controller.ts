import { mergeSources, type OwnedKey } from '../config/index.ts';
import {
  Bug,
  CONFIG_CHANGES,
  CONTROLLER,
  FLEET,
  VALIDATOR_BINARY,
  PREVIEWS,
  RENDERER,
  SECURITY_FIELDS,
  type ControllerAccess,
} from '../contract/index.ts';
import { controllerRules, createHooks, Host, offer, systemClock } from '../host/index.ts';
import { branchRemark, Pipeline } from '../pipeline/index.ts';
import { checkPlanner } from '../host/controller-hooks.ts';
import { previews } from '../proposals/index.ts';
import { SecurityFieldsOfKinds } from '../quarantine/index.ts';
import { Controller, type ControllerOptions } from './controller.ts';
import { sha256 } from '../tools/sha256.ts';

/** The controller as plugins see it. Plugins are set up before the controller exists. */
function access(controller: () => Controller | undefined): ControllerAccess {
  const there = (): Controller => {
    const found = controller();
    if (found === undefined) throw new Bug('the controller was asked while plugins were set up');
    return found;
  };
  return {
    status: () => controller()?.status() ?? { phase: 'idle' },
    health: () => there().host.health(),
    plugins: () =>
      there().host.plugins.map(({ plugin: { name }, origin: { use, version } }) => ({
        name,
        use,
        ...(version !== undefined && { version }),
      })),
    served: () => controller()?.served(),
    validateProposal: (...asked) => there().validateProposal(...asked),
    judgeProposal: (...asked) => there().validateProposal(...asked),
  };
}

/** Adds the configuration keys of disabled plugins as optional keys. */
function withForeign(owned: readonly OwnedKey[], foreign: readonly OwnedKey[]): readonly OwnedKey[] {
  const others = foreign.filter(({ key }) => owned.every((own) => own.key !== key));
  return [...owned, ...others.map((other) => ({ ...other, schema: other.schema.optional() }))];
}

/** A controller with exactly these plugins, set up; one of them renders and plans. @throws PluginError when a plugin cannot start. */
export async function startController(options: ControllerOptions): Promise<Controller> {
  const { log, plugins, meter, clock = systemClock } = options;
  const hooks = createHooks();
  // Ignore configuration changes until the reconcile loop subscribes. None is lost, since the loop loads the configuration first.
  let configChanged = (): void => {};
  const security = new SecurityFieldsOfKinds();
  let controller: Controller | undefined;
  hooks.leadership.tap('core', () => controller?.leadershipChanged());
  const host = await Host.start({
    ...controllerRules,
    check(set) {
      controllerRules.check(set);
      checkPlanner(set);
    },
    hooks,
    plugins,
    log,
    clock,
    ...(meter && { meter }),
    services: [
      offer(CONFIG_CHANGES, { changed: () => configChanged() }),
      offer(
        CONTROLLER,
        access(() => controller),
      ),
      offer(SECURITY_FIELDS, security),
      offer(
        PREVIEWS,
        previews((): Pipeline => pipeline, hooks),
      ),
    ],
  });
  const owned = withForeign(
    host.plugins.flatMap(({ plugin: { name, config } }) =>
      config === undefined ? [] : [{ plugin: name, ...config }],
    ),
    options.foreignKeys ?? [],
  );
  const pipeline = new Pipeline({
    hooks,
    merge: (set) => mergeSources(set, owned, sha256),
    renderer: host.use(RENDERER),
    clock,
    remarks: async () => await branchRemark(host.tryUse(FLEET), host.use(VALIDATOR_BINARY)),
  });
  const onConfigChange = (listener: () => void): void => void (configChanged = listener);
  controller = new Controller({ host, pipeline, onConfigChange, security }, { ...options, clock });
  return controller;
}
