import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

/** The optional features of a HAProxy binary, which differ between builds of the same version. */
export interface HaproxyBuild {
  readonly version: string;
  readonly features: Readonly<Record<'lua' | 'tls' | 'http3' | 'prometheus', boolean>>;
}

/** Asks a HAProxy program for its version and build options. Returns undefined if it does not run or is not HAProxy. */
export async function haproxyBuild(program: string): Promise<HaproxyBuild | undefined> {
  const ended = await promisify(execFile)(program, ['-vv'], { timeout: 10_000 }).catch(() => undefined);
  return ended && parseBuild(ended.stdout);
}

export function parseBuild(text: string): HaproxyBuild | undefined {
  const version = /^HAProxy version (\S+)/m.exec(text)?.[1];
  if (version === undefined) return undefined;
  const options = new Set(/^Feature list : (.*)$/m.exec(text)?.[1]?.split(' '));
  const features = {
    lua: options.has('+LUA'),
    tls: options.has('+OPENSSL'),
    http3: options.has('+QUIC'),
    prometheus: options.has('+PROMEX'),
  };
  return { version, features };
}
