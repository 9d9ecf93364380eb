import { beforeAll, test } from 'vitest';
import { currentMinor, forEachCluster } from '../../cluster/index.ts';
import { sharedDefinitions } from '../definitions.ts';
import type { Fault } from './faulty-api.ts';
import { build, CONFIG, DEPLOYMENT, Fleet, labels, LIBRARY } from './fleet.ts';

type Arrange = (fleet: Fleet) => unknown;

const set =
  (fields: Partial<Fleet>): Arrange =>
  (fleet) =>
    Object.assign(fleet, fields);
const spec =
  (object: string, fields: object): Arrange =>
  (fleet) =>
    fleet.patch(object, { spec: fields });
const remove =
  (object: string): Arrange =>
  (fleet) =>
    fleet.send('DELETE', object);
const at =
  (request: string, arrange: Arrange): Arrange =>
  (fleet) =>
    fleet.once(request, async () => await arrange(fleet));
const fails = (request: string, fault: Fault): Arrange =>
  set({ before: (sent) => (sent.startsWith(request) ? fault : undefined) });
const without =
  (resource: string, verb: string): Arrange =>
  (fleet) => {
    fleet.rules = fleet.rules.map((rule) =>
      rule.resources!.includes(resource)
        ? { ...rule, verbs: rule.verbs.map((one) => (one === verb ? 'watch' : one)) }
        : rule,
    );
  };
const answers = (change: object): Arrange =>
  set({ answerBuild: (response) => response.end(JSON.stringify({ ...build, ...change })) });
const plugins =
  (entry: object, files = {}): Arrange =>
  (fleet) =>
    fleet.patch('configmaps/host', {
      data: { 'haptic.config.yaml': JSON.stringify({ plugins: [entry] }), ...files },
    });
const refusedAt =
  (observedGeneration: number): Arrange =>
  (fleet) => {
    const condition = {
      type: 'Validated',
      status: 'False',
      reason: 'LoadGateFailed',
      message: 'live objects',
    };
    const conditions = [{ ...condition, observedGeneration, lastTransitionTime: '2030-01-01T00:00:00Z' }];
    return fleet.patch(`${CONFIG}/status`, { status: { observedGeneration, conditions } });
  };

const sameImage = set({ image: 'old' });
const invalid = spec(CONFIG, {
  haproxyConfig: { template: '{% section "global" %}\nno-such-section\n{% endsection %}\n' },
});
const edit = (object: string): Arrange => spec(object, { settings: { changed: true } });
const mismatch = spec(LIBRARY, { revision: '2' });
const noBuild = set({ answerBuild: (response) => response.destroy() });
const stuck = set({ endsPods: false, timeoutAt: /old pods/ });
const lookAlike: Arrange = (fleet) =>
  fleet.send('POST', 'pods', {
    metadata: { name: 'other', labels },
    spec: { containers: [{ name: 'controller', image: 'old' }] },
  });
const missingAndOther = ['gone', 'base'].map((name) => ({ name, revision: '2' }));
const validators = [{ name: 'gone', socketPath: '/nonexistent/gone.sock', files: ['*'] }];

/** What is arranged, the outcome, and the image of the Deployment afterwards. */
const cases: Readonly<Record<string, readonly [readonly Arrange[], RegExp, 'old' | 'new' | 'none']>> = {
  'no Deployment': [[remove(DEPLOYMENT)], /^first-install: nothing to prepare/, 'none'],
  'the same image and build': [[sameImage], /^current/, 'old'],
  'the same build, after a half-applied release': [[sameImage, mismatch], /^current/, 'old'],
  'the same image, other sources': [
    [sameImage, answers({ sourceHash: 'x' })],
    /^abort.*tag or digest/,
    'old',
  ],
  'the same image, another HAProxy': [
    [sameImage, answers({ haproxyVersion: '3' })],
    /^abort.*tag or digest/,
    'old',
  ],
  'the same image, no identity': [[sameImage, noBuild], /^abort: the build of pod/, 'old'],

  Recreate: [[spec(DEPLOYMENT, { strategy: { type: 'Recreate', rollingUpdate: null } })], /^prepared/, 'new'],
  'a paused Deployment': [[spec(DEPLOYMENT, { paused: true })], /^abort.*is paused/, 'old'],
  'a foreign pod with the same labels': [[lookAlike], /^prepared/, 'new'],
  'a terminating pod': [[stuck], /^abort.*old pods to end/, 'new'],
  'a retry after a timeout': [
    [stuck, (fleet) => fleet.prepare(), at('GET configmaps', set({ endsPods: true, timeoutAt: undefined }))],
    /^prepared/,
    'new',
  ],
  'pods that never start': [
    [set({ startsPods: false, timeoutAt: /0 of 1/ })],
    /^abort.*0 of 1 are available/,
    'new',
  ],
  'a validator that the release removes': [[spec(CONFIG, { validators })], /^prepared/, 'new'],

  'another build after the rollout': [[answers({ version: '1' })], /^abort: pod \S+ runs 1 /, 'new'],
  'a redirect of /build': [
    [set({ answerBuild: (to) => to.writeHead(302, { location: '/' }).end() })],
    /^abort.*302/,
    'new',
  ],
  'an endless /build': [
    [set({ answerBuild: (to) => to.write(' '.repeat(100_000)) })],
    /^abort.*more than/,
    'new',
  ],
  'a silent /build': [[set({ answerBuild: (to) => to.flushHeaders() })], /^abort.*no answer within/, 'new'],

  'a config changed before the patch': [[at('GET configmaps', edit(CONFIG))], /^abort.*live changed/, 'old'],
  'a library changed in the rollout': [[at('GET pods', edit(LIBRARY))], /^abort.*base changed/, 'new'],
  'a library replaced in the rollout': [
    [at('GET pods', (fleet) => fleet.send('DELETE', LIBRARY).then(() => fleet.createLibrary()))],
    /^abort.*base changed/,
    'new',
  ],
  'a Deployment changed in the validation': [
    [at('GET configmaps', spec(DEPLOYMENT, { replicas: 2 }))],
    /^abort.*was changed/,
    'old',
  ],
  'a Deployment changed at the patch': [
    [at('PATCH', spec(DEPLOYMENT, { replicas: 2 }))],
    /^abort.*409/,
    'old',
  ],
  'a Deployment changed in the rollout': [
    [set({ startsPods: false }), at('GET pods', spec(DEPLOYMENT, { replicas: 2 }))],
    /^abort.*was changed/,
    'new',
  ],

  'an invalid live config': [[invalid], /^recovery.*no-such-section/s, 'old'],
  'an invalid live config, no identity': [[invalid, sameImage, noBuild], /^recovery/, 'old'],
  'an invalid live config that changes': [
    [invalid, at('GET configmaps', edit(CONFIG))],
    /^abort.*changed/,
    'old',
  ],
  'a config that fails on live objects': [[refusedAt(1)], /^recovery.*live objects/, 'old'],
  'a refusal of an earlier generation': [[refusedAt(1), edit(CONFIG)], /^prepared/, 'new'],
  'a missing library': [[remove(LIBRARY)], /^recovery.*"base" is missing/, 'old'],
  'a missing config': [[remove(CONFIG)], /^recovery.*"live"/, 'old'],
  'a missing host configuration': [[remove('configmaps/host')], /^recovery.*ConfigMap/, 'old'],
  'a wrong option of a plugin': [
    [plugins({ use: '@haptic/leader', options: { x: 1 } })],
    /^recovery.*leader/,
    'old',
  ],
  'a broken plugin': [[plugins({ use: './a.mjs' }, { 'a.mjs': 'throw 1' })], /^recovery.*a\.mjs/, 'old'],
  'a plugin on a volume that the Job lacks': [
    [plugins({ use: '/nonexistent/a.mjs' })],
    /^abort.*volume/,
    'old',
  ],
  'another revision': [[mismatch], /^abort.*middle of a change/, 'old'],
  'another revision and a missing library': [
    [spec(CONFIG, { libraryRefs: missingAndOther })],
    /^abort.*middle of a change/,
    'old',
  ],

  '403 for the Deployment': [[without('deployments', 'get')], /^abort.*403.*grant this right/, 'old'],
  '403 for the config': [[without('haproxytemplateconfigs', 'get')], /^abort.*403/, 'old'],
  '403 for pods': [[without('pods', 'list')], /^abort.*403/, 'new'],
  '403 for the patch': [[without('deployments', 'patch')], /^abort: PATCH.*403/, 'old'],
  '500 for the Deployment': [[fails('GET deployments', 500)], /^abort.*500/, 'old'],
  '500 for a library': [[invalid, fails(`GET ${LIBRARY}`, 500)], /^abort.*500/, 'old'],
  'a timeout for a library': [[invalid, fails(`GET ${LIBRARY}`, 'silence')], /^abort.*libraries/, 'old'],
  'an API server lost in the rollout': [[fails('GET pods', 'cut')], /^abort: GET \S+pods/, 'new'],
};

forEachCluster(
  (cluster) => {
    beforeAll(() => sharedDefinitions(cluster().api));

    test.concurrent.for(Object.entries(cases))(
      '%s',
      async ([, [arrangements, outcome, image]], { expect }) => {
        await using namespace = await cluster().namespace();
        await using fleet = new Fleet(cluster(), namespace.name);
        await fleet.start();
        for (const arrange of arrangements) await arrange(fleet);
        const before = await fleet.deployment().catch(() => undefined);
        expect(await fleet.prepare()).toMatch(outcome);
        if (before === undefined) return;
        const { replicas: _, ...expected } = before.spec;
        const change = { image, imagePullPolicy: image === 'new' ? 'Never' : 'IfNotPresent' };
        Object.assign(expected.template.spec.containers[0]!, change);
        expect({ ...(await fleet.deployment()).spec, replicas: undefined }).toEqual(expected);
        // A rollback by Helm 4 meets no other owner of the image.
        await fleet.applyAsHelm('older');
      },
    );

    test('pods that are ready count only after minReadySeconds', async ({ expect }) => {
      await using namespace = await cluster().namespace();
      await using fleet = new Fleet(cluster(), namespace.name);
      await fleet.start();
      await spec(DEPLOYMENT, { minReadySeconds: 3, strategy: { type: 'Recreate', rollingUpdate: null } })(
        fleet,
      );
      expect(await fleet.prepare()).toMatch(/^prepared/);
      expect((await fleet.deployment()).status).toMatchObject({ replicas: 1, availableReplicas: 1 });
    });
  },
  [currentMinor],
);
