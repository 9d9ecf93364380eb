import { expect, test } from 'vitest';
import { conformanceSuite } from '../../tools/conformance/index.ts';
import { install, runSuite } from '../conformance/run.ts';
import { onCleanup } from '../haproxy/cleanup.ts';
import { onNodes } from './node-cluster.ts';

/** Core tests of every profile. `npm run conformance` runs all. */
const SELECTION = [
  'GatewayModifyListeners',
  'GatewayPreserveForeignConditions',
  'GatewayWithAttachedRoutes',
  'HTTPRouteHTTPSListener',
  'HTTPRouteHostnameIntersection',
  'HTTPRouteMatching',
  'HTTPRouteMultipleGateways',
  'HTTPRoutePreserveForeignStatus',
  'HTTPRouteRedirectHostAndStatus',
  'HTTPRouteReferenceGrant',
  'HTTPRouteRequestHeaderModifier',
  'GRPCExactMethodMatching',
  'TLSRouteSimpleSameNamespace',
  'TCPRouteParentRefAttachAll',
  'UDPRoute',
];

onNodes('Gateway API', (cluster) => {
  test('passes a selection of the conformance suite', async () => {
    const suite = await conformanceSuite();
    const release = await install(cluster(), suite);
    onCleanup(async () => {
      await release.helm('uninstall');
      await release.deleteNamespace();
    });
    const lines: string[] = [];
    await runSuite(cluster(), release, suite, {
      tests: `^(${SELECTION.join('|')})$`,
      cleanUp: true,
      print: (line) => lines.push(line),
    });
    const passed = lines.flatMap((line) => /--- PASS: TestConformance\/(\w+) /.exec(line)?.[1] ?? []);
    if (passed.length < SELECTION.length) console.error(lines.slice(-300).join('\n'));
    expect(passed.toSorted()).toEqual(SELECTION.toSorted());
  });
});
