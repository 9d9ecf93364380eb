import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { nginxBinary } from '../../tools/nginx/index.ts';
import { onCleanup } from '../haproxy/cleanup.ts';
import { freePort } from '../haproxy/free-port.ts';
import { request } from '../haproxy/raw-request.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import { until } from '../haproxy/until.ts';

/** Starts nginx as one process, for HTTP/1.1 and HTTP/2 on one port, and returns the port. `servers` has the directives of each host. */
export async function startNginx(servers: Readonly<Record<string, string>>, http = ''): Promise<number> {
  const [dir, port] = [await tempDir(), await freePort()];
  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    (name) => `${name}_temp_path ${dir};`,
  );
  const blocks = Object.entries(servers).map(
    ([host, directives]) => `server { listen 127.0.0.1:${port}; server_name ${host}; ${directives} }`,
  );
  const main = `daemon off; master_process off; user ${process.getuid?.() === 0 ? 'root' : 'nobody'}; pid ${dir}/pid; events {}`;
  const config = join(dir, 'nginx.conf');
  await writeFile(
    config,
    `${main}\nhttp { access_log off; http2 on;\n${[...temporary, http, ...blocks].join('\n')}\n}`,
  );
  const child = spawn(await nginxBinary(), ['-p', dir, '-c', config, '-e', 'stderr']);
  let output = '';
  child.stderr.on('data', (data) => (output = (output + String(data)).slice(-2000)));
  const ended = once(child, 'exit');
  onCleanup(async () => void (child.kill('SIGKILL'), await ended));
  await until(async () => child.exitCode !== null || (await request(port, { path: '*' })), { what: 'nginx' });
  if (child.exitCode !== null) throw new Error(`nginx has ended: ${output}`);
  return port;
}
