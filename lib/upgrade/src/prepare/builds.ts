import { once } from 'node:events';
import { Agent, get, type IncomingMessage } from 'node:http';
import { isDeepStrictEqual } from 'node:util';
import { Refused, Retry, z } from '@haptic/core/contract';
import type { ControllerPod } from './controller-pods.ts';

const Build = z.object({ version: z.string(), sourceHash: z.string(), haproxyVersion: z.string() });

/** Identifies a HAPTIC build. Unlike an image digest, it is the same on every CPU architecture. */
export type Build = z.output<typeof Build>;

const LARGEST_ANSWER = 64 * 1024;
const TIMEOUT_MS = 10_000;

/** Asks every running pod for its build. @throws Refused if one has another; Retry if one gives no answer */
export async function checkBuilds(
  pods: readonly ControllerPod[],
  own: Build,
  signal: AbortSignal,
): Promise<void> {
  const silent: string[] = [];
  for (const { name, address } of pods) {
    if (address === undefined) continue;
    const build = await fetchBuild(address, signal).catch((error: Error) => {
      silent.push(
        `the build of pod ${name} is unknown: GET /build on port ${address.port}: ${error.message}`,
      );
    });
    if (build === undefined || isDeepStrictEqual(build, own)) continue;
    throw new Refused(
      `pod ${name} runs ${describe(build)}, but the same image is ${describe(own)} here; give each build a tag or digest of its own`,
    );
  }
  if (silent.length > 0) throw new Retry(silent.join('\n'));
}

function describe({ version, sourceHash, haproxyVersion }: Build): string {
  return `${version} (sources ${sourceHash.slice(0, 12)}, HAProxy ${haproxyVersion})`;
}

async function fetchBuild(address: NonNullable<ControllerPod['address']>, stop: AbortSignal): Promise<Build> {
  const timeout = AbortSignal.timeout(TIMEOUT_MS);
  // Avoids Node's global HTTP agent, which may use a proxy from the environment.
  const request = get({
    ...address,
    path: '/build',
    agent: new Agent(),
    signal: AbortSignal.any([stop, timeout]),
  });
  // Ignore request errors here: they also surface when the response body is read.
  request.on('error', () => undefined);
  try {
    const [response] = (await once(request, 'response')) as [IncomingMessage];
    if (response.statusCode !== 200) throw new Error(`status ${response.statusCode}`);
    let text = '';
    for await (const chunk of response.setEncoding('utf8')) {
      text += chunk as string;
      if (text.length > LARGEST_ANSWER) throw new Error(`more than ${LARGEST_ANSWER} bytes`);
    }
    const { data } = Build.safeParse(JSON.parse(text));
    if (data === undefined) throw new Error('the answer names no build');
    return data;
  } catch (error) {
    throw timeout.aborted ? new Error(`no answer within ${TIMEOUT_MS / 1000} s`) : error;
  } finally {
    request.destroy();
  }
}
