import { createServer } from 'node:http';
import { defineAgentPlugin, POD } from 'haptic/agent';
import { z } from 'haptic/contract';

const REQUESTS = { name: 'haptic_host_requests_total', help: 'Requests by host.', labels: ['host'] };

/** Counts the requests of the hosts that a file of the plan lists, as a metric and on a page. */
export default defineAgentPlugin({
  name: 'host-counts',
  apiVersion: 1,
  options: z.strictObject({ file: z.string().default('files/counted-hosts.json') }),
  async setup({ name, use, meter }, { file }) {
    const pod = use(POD);
    let counts = new Map();
    pod.onFile(file, (content = '[]') => {
      const hosts = z.array(z.string()).parse(JSON.parse(content));
      for (const host of counts.keys()) if (!hosts.includes(host)) meter.remove(REQUESTS, { host });
      counts = new Map(hosts.map((host) => [host, counts.get(host) ?? 0]));
    });
    pod.onRecords((lines) => {
      // Clients choose the host, so only listed ones may become labels.
      for (const host of lines.filter((host) => counts.has(host))) {
        counts.set(host, counts.get(host) + 1);
        meter.count(REQUESTS, { host });
      }
    });
    const page = createServer((_, response) => response.end(JSON.stringify(Object.fromEntries(counts))));
    await pod.listen(name, page);
  },
});
