import { createObject } from '@haptic/kube';
import { expect, test } from 'vitest';
import { withOwnClusters } from '../../cluster/index.ts';
import { until } from '../../haproxy/until.ts';
import { isSoak } from '../../support/soak.ts';
import { definition, definitions, names, sourceHarness, put, thingRules, thingsOf } from './harness.ts';

const GROUP = 'optional.example.org';
/** Each definition delays the moment at which a starting server lists the last kind. */
const OTHER_DEFINITIONS = 20;
const restarts = isSoak ? 10 : 2;

withOwnClusters((start) => {
  test(
    'objects of an optional kind stay while an API server starts again',
    { timeout: 300_000 },
    async () => {
      const cluster = await start({ controllers: false });
      const { access } = cluster;
      for (let count = 0; count < OTHER_DEFINITIONS; count++) {
        await createObject(access.api, definitions, definition(`g${count}.example.org`, ['v1']));
      }
      await createObject(access.api, definitions, definition(GROUP, ['v1']));
      const things = thingsOf(GROUP);
      await using here = await sourceHarness(access, {
        watching: thingRules(GROUP),
        // Short interval, since a kind is missing in discovery only briefly.
        discoveryInterval: 10,
      });
      const patience = { deadlineMs: 90_000 };
      await until(() => put(here, things, 'thing-0'), patience);
      const filled = await here.source.filled({
        things: { apiVersions: [things.apiVersion], resources: 'things', optional: true },
      });
      await until(() => names(filled, 'things').includes('thing-0'), patience);

      for (let count = 1; count <= restarts; count++) {
        await cluster.apiServer.kill();
        await cluster.startApiServer();
        // Later changes show that the watch continued with all objects.
        await until(() => put(here, things, `thing-${count}`), patience);
        await until(() => names(filled, 'things').includes(`thing-${count}`), patience);
      }
      expect(filled.changes.filter(({ type }) => type === 'deleted')).toEqual([]);
      expect(names(filled, 'things')).toHaveLength(restarts + 1);
    },
  );
});
