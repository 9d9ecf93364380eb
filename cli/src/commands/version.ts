import { Command } from 'commander';
import { API_VERSION } from '@haptic/core/contract';
import { haproxyBuild, type HaproxyBuild } from '@haptic/presets/haproxy-build';
import { packageVersion } from '@haptic/presets/version';
import { shared } from '../flags.ts';
import type { Terminal } from '../terminal.ts';

export function versionCommand(terminal: Terminal): Command {
  return new Command('version')
    .description(
      'Print the versions of the program, of Node.js, of the plugin API and of HAProxy, and what this HAProxy can do.',
    )
    .addOption(shared.haproxy())
    .addOption(shared.output())
    .action(
      async ({ haproxy: program = 'haproxy', output }: { haproxy?: string; output: 'text' | 'json' }) => {
        const versions = { version: packageVersion, node: process.versions.node, pluginApi: API_VERSION };
        const haproxy = await haproxyBuild(program);
        if (output === 'json') return terminal.out(JSON.stringify({ ...versions, haproxy }));
        terminal.out(
          `haptic ${versions.version} (Node.js ${versions.node}, plugin API ${versions.pluginApi})`,
        );
        terminal.out(haproxy === undefined ? `no HAProxy at ${program}` : describe(haproxy));
      },
    );
}

function describe({ version, features }: HaproxyBuild): string {
  const words = { lua: 'Lua', tls: 'TLS', http3: 'HTTP/3', prometheus: 'Prometheus metrics' };
  const list = (wanted: boolean): string =>
    Object.entries(words)
      .filter(([name]) => features[name as keyof typeof features] === wanted)
      .map(([, word]) => word)
      .join(', ');
  const [present, missing] = [list(true), list(false)];
  return `HAProxy ${version} with ${present || 'none of the optional features'}${missing && `; without ${missing}`}`;
}
