import type { Server, ServerReading } from '@haptic/core/contract';
import { html, type Html, type HtmlValue } from '@haptic/core/tools';
import { serving } from '../answers.ts';
import type { RouteRow, TargetRow } from '../route-row.ts';
import { routes } from '../routes.ts';
import type { Served } from '../served.ts';
import type { Subject } from '../subject.ts';
import { counted } from '../wording.ts';
import { badge, link, paged, type Asked } from './parts.ts';

const MOST_SERVERS = 10;
const MOST_BACKENDS = 200;

/** The server statistics from all pods, by `backend/server`. */
type Traffic = ReadonlyMap<string, readonly ServerReading[]>;

/** Hosts, their paths, Services and pods. Only the backends of one page are read from HAProxy. */
export async function hostsView(subject: Subject, asked: Asked): Promise<Html> {
  const { served, live, signal, problem, quarantine = [] } = serving(subject);
  const all = routes(served, asked.q).routes;
  const { items, links } = paged(all, asked);
  const backends = [
    ...new Set(items.flatMap(({ targets }) => targets.flatMap(({ backend }) => backend ?? []))),
  ].slice(0, MOST_BACKENDS);
  const readings = (await live?.read({ backends }, signal)) ?? [];
  const servers = readings.flatMap((reading) => ('servers' in reading ? reading.servers : []));
  const traffic = Map.groupBy(servers, ({ backend, server }) => `${backend}/${server}`);
  const hasProblems =
    problem !== undefined ||
    quarantine.length + served.plan.events.length > 0 ||
    readings.some((reading) => 'problem' in reading);
  const hosts = Array.from(
    Map.groupBy(items, ({ host }) => host),
    ([host, rows]) =>
      html`<div class="card">
        <h2>${host === '*' ? 'All other hosts' : host}</h2>
        ${rows.map((row) => route(row, served, traffic))}
      </div>`,
  );
  return html`<p class="quiet">
      ${counted(new Set(all.map(({ host }) => host)).size, 'host')}, ${counted(all.length, 'route')}. Traffic
      of ${counted(readings.length, 'HAProxy pod')} since the last reload.
      ${hasProblems && html`<a class="bad" href="problems">There are problems.</a>`}
    </p>
    ${hosts} ${links}`;
}

function route(
  { listener, host, path, conditions, features, object, targets }: RouteRow,
  served: Served,
  traffic: Traffic,
): Html {
  const code = html`<code>${path}</code>`;
  const port = served.ports.find(({ portKey }) => portKey === listener);
  const isSecure = port ? port.transport === 'tls' : served.lookup('secure-hosts', host)?.value === 'yes';
  const origin = `${isSecure ? 'https' : 'http'}://${host.replace('*', 'any')}${port ? `:${port.numbers[0]}` : ''}`;
  const example = origin + path.replace(/\*$/, '');
  return html`<div class="route">
    <div>
      ${path.startsWith('/') ? link('why', example, code) : code}
      ${conditions.map((condition) => html`<small>if ${condition}</small>`)}
      <small>${[object, ...(port ? [`port ${port.numbers[0]}`] : []), ...features].join(' · ')}</small>
    </div>
    <div>${targets.map((row) => target(row, served, traffic))}</div>
  </div>`;
}

function target({ to, percent, backend = '', ready }: TargetRow, { plan }: Served, traffic: Traffic): Html {
  const { servers = [] } = plan.backends[backend] ?? {};
  return html`<div class="target">
    <div>
      → ${/^\d+$/.test(to) ? badge('bad', `${to} no backend`) : to} ${percent < 100 && `(${percent} %)`}
    </div>
    <ul>
      ${ready === 0 && html`<li>${badge('bad', '503 no ready endpoint')}</li>`}
      ${servers.slice(0, MOST_SERVERS).map((one) => server(one, traffic.get(`${backend}/${one.name}`) ?? []))}
      ${servers.length > MOST_SERVERS && html`<li class="quiet">and ${servers.length - MOST_SERVERS} more</li>`}
    </ul>
  </div>`;
}

function server({ name, address, port, state }: Server, readings: readonly ServerReading[]): Html {
  const sum = (field: 'requests' | 'active' | 'errors'): number =>
    readings.reduce((total, reading) => total + reading[field], 0);
  const counts =
    readings.length > 0 &&
    `· ${counted(sum('requests'), 'request')}, ${sum('active')} active, ${counted(sum('errors'), 'error')}`;
  return html`<li>${stateOf(state, readings)} ${name} <small>${address}:${port} ${counts}</small></li>`;
}

function stateOf(state: Server['state'], readings: readonly ServerReading[]): HtmlValue {
  if (state !== 'ready') return badge('warn', state === 'drain' ? 'draining' : 'not ready');
  if (readings.length === 0) return badge('quiet', 'unknown');
  const down = readings.filter(({ status }) => !/^(?:UP|no check)/.test(status)).length;
  if (down === 0) return badge('good', 'up');
  return badge('bad', down === readings.length ? 'down' : `down for ${down} of ${readings.length}`);
}
