import { X509Certificate } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { systemClock } from '@haptic/core/host';
import { memoryLog, memoryMeter } from '@haptic/core/testing';
import { KubeApi, loadKubeConfig } from '@haptic/kube';
import { describe, expect, test } from 'vitest';
import { CertificateKeeper } from '../../../plugins/certificates/src/certificate-keeper.ts';
import { InstallationSecrets, textsOf } from '../../../plugins/certificates/src/installation-secrets.ts';
import { createAuthority, createCertificate } from '../../../plugins/certificates/src/issue.ts';
import type { Texts } from '../../../plugins/certificates/src/side-certificate.ts';
import { haproxyBinary } from '../../../tools/haproxy/index.ts';
import { applyStream } from '../../agent/apply-stream.ts';
import { startController } from '../../agent/controller.ts';
import { Pod } from '../../agent/pod.ts';
import { startTlsAgent } from '../../agent/tls-agent.ts';
import { MountedSecret } from '../../agent/tls-secret.ts';
import { forEachCluster } from '../../cluster/index.ts';
import { onCleanup } from '../../haproxy/cleanup.ts';
import { tempDir } from '../../haproxy/temp-dir.ts';
import { until } from '../../haproxy/until.ts';
import { Installation } from '../../support/installation.ts';
import { controllerRules } from '../rbac/controller-rules.ts';

const DAY = 86_400_000;
const signal = new AbortController().signal;

/** Controllers that share a clock in the past, so that certificates of all moments are valid today. */
class Controllers {
  readonly lifetimes = { authority: 2_550 * DAY, certificate: 3_000 * DAY, overlap: DAY };
  readonly keepers: readonly CertificateKeeper[];
  readonly secrets: InstallationSecrets;
  now = Date.now() - 1_800 * DAY;

  constructor(api: KubeApi, namespace: string, folders: readonly string[]) {
    const secrets = new InstallationSecrets({ api, namespace, name: 'haptic', config: 'haptic' });
    this.secrets = secrets;
    const { lifetimes } = this;
    this.keepers = folders.map(
      (folder) =>
        new CertificateKeeper({
          secrets: {
            read: async (limit) => ({ ...(await secrets.read(limit)), now: this.now }),
            readOne: (...args) => secrets.readOne(...args),
            write: (...args) => secrets.write(...args),
            own: (...args) => secrets.own(...args),
          },
          name: 'haptic',
          folder,
          rules: {
            lifetimes,
            names: { agent: ['haptic-agent'], controller: ['haptic-controller'] },
            createAuthority,
            createCertificate,
          },
          peerName: 'haptic-agent',
          leads: () => true,
          interval: 1_000,
          clock: systemClock,
          log: memoryLog(),
          meter: memoryMeter(systemClock),
        }),
    );
  }

  /** All controllers renew at the same time, as if each of them led. */
  async renew(): Promise<void> {
    await Promise.all(this.keepers.map((keeper) => keeper.pass(signal)));
    // The first one may have read the Secrets before the last write.
    await Promise.all(this.keepers.map((keeper) => keeper.pass(signal)));
  }

  async agentSecret(): Promise<{ cert: string; key: string; ca: string }> {
    const texts = textsOf((await this.secrets.readOne('agent', signal))!);
    return { cert: texts['tls.crt']!, key: texts['tls.key']!, ca: texts['ca.crt']! };
  }
}

async function filesOf(folder: string): Promise<Texts> {
  const names = ['tls.crt', 'tls.key', 'ca.crt'];
  const entries = names.map(async (name) => [name, await readFile(join(folder, name), 'utf8')]);
  return Object.fromEntries(await Promise.all(entries)) as Texts;
}

function authoritiesOf({ 'ca.crt': ca = '' }: Texts): number {
  return ca.split('-----BEGIN').length - 1;
}

forEachCluster(
  (cluster, programs) => {
    describe('certificates of two controllers', () => {
      test('are renewed while no apply fails, although agents read them late', async () => {
        await using namespace = await cluster().namespace();
        const installation = await Installation.open(cluster(), programs.kubectl, namespace.name);
        await installation.install();
        const kubeconfig = await installation.controllerKubeconfig(
          controllerRules(undefined, { also: ['certificates'] }),
        );
        const api = new KubeApi(loadKubeConfig({ file: kubeconfig }));
        onCleanup(() => api.close());
        const folders = [await tempDir(), await tempDir()] as const;
        const controllers = new Controllers(api, namespace.name, folders);

        await controllers.renew();
        const first = await filesOf(folders[0]);
        expect(await filesOf(folders[1])).toEqual(first);
        expect(authoritiesOf(first)).toBe(1);

        const pod = await Pod.create(await haproxyBinary('3.4'));
        await pod.startHaproxy();
        const mounted = await MountedSecret.create(await controllers.agentSecret());
        const { baseDir, socketDir } = pod;
        const agent = await startTlsAgent({ tls: mounted.files, baseDir, socketDir });
        const tls = {
          cert: join(folders[0], 'tls.crt'),
          key: join(folders[0], 'tls.key'),
          ca: join(folders[0], 'ca.crt'),
        };
        const pods = [{ name: 'pod', url: `https://127.0.0.1:${agent.port}` }];
        const controller = await startController({ mode: 'static', pods, tls, poll: 500 });
        await until(() => controller.fleet.facts().haproxyVersion, { deadlineMs: 60_000 });
        const stream = applyStream(controller, pod);

        /** Applies go on before and after the agent reads what the controller uses already. */
        const changes = async (): Promise<Texts> => {
          const taken = (log: typeof agent.log): number =>
            log.records.filter(({ message }) => message === 'other certificates are used now').length;
          const before = [taken(controller.log), taken(agent.log)] as const;
          await controllers.renew();
          await until(() => taken(controller.log) > before[0], { deadlineMs: 60_000 });
          await stream.goesOn();
          await mounted.put(await controllers.agentSecret());
          await until(() => taken(agent.log) > before[1], { deadlineMs: 60_000 });
          await stream.goesOn();
          return await filesOf(folders[0]);
        };
        const isSignedBy = (texts: Texts, authority: Texts): boolean =>
          new X509Certificate(texts['tls.crt']!).verify(new X509Certificate(authority['ca.crt']!).publicKey);

        controllers.now += 1_701 * DAY;
        const overlapping = await changes();
        expect(authoritiesOf(overlapping)).toBe(2);
        expect(isSignedBy(overlapping, first)).toBe(true);

        controllers.now += DAY;
        const signed = await changes();
        expect(authoritiesOf(signed)).toBe(2);
        expect(isSignedBy(signed, first)).toBe(false);

        // As if all certificates of the former authority had expired.
        controllers.lifetimes.certificate = DAY;
        controllers.now += DAY;
        const last = await changes();
        expect(authoritiesOf(last)).toBe(1);
        expect(isSignedBy(last, last)).toBe(true);

        await installation.kubectlRun(['delete', 'secret', 'haptic-ca']);
        expect(authoritiesOf(await changes())).toBe(2);
        const { cert } = await controllers.agentSecret();
        await installation.kubectlRun(['delete', 'secret', 'haptic-agent-tls']);
        await controllers.renew();
        const recreated = await controllers.agentSecret();
        expect(recreated.cert).not.toBe(cert);
        await mounted.put(recreated);
        await stream.goesOn();

        const outcomes = await stream.end();
        expect(outcomes.filter(({ result }) => !['reload', 'file_only'].includes(result))).toEqual([]);
      });
    });
  },
  ['1.37'],
);
