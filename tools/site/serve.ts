import { preview } from 'vite';

/** Serves a built site on a free loopback port, below a path as GitHub Pages does. */
export async function serveSite(outDir: string): Promise<{ readonly url: string; close(): Promise<void> }> {
  const server = await preview({
    configFile: false,
    appType: 'mpa',
    base: '/haptic/',
    build: { outDir },
    preview: { host: '127.0.0.1', port: 0 },
  });
  return { url: server.resolvedUrls!.local[0]!, close: () => server.close() };
}
