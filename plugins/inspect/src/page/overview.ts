import { html, Html, type HtmlValue } from '@haptic/core/tools';
import { guardsOf } from '@haptic/routing';
import { serving } from '../answers.ts';
import { downServers } from '../doctor/routes.ts';
import { featureTitle } from '../feature-words.ts';
import type { TargetRow } from '../route-row.ts';
import { OF_CERTIFICATES } from '../status/affected.ts';
import { entriesOf, isDeadEnd, keyOf, routeText, type Entry } from '../status/entries.ts';
import { survey, type Survey } from '../status/survey.ts';
import { countStates, selectRows, type Order, type Row } from '../status/table.ts';
import type { Subject } from '../subject.ts';
import { ALL } from '../traffic/history.ts';
import { amountText, errorShare, percentileText, rateOf, shareText } from '../traffic/tally.ts';
import { counted, numberText } from '../wording.ts';
import { urlOf, type Asked } from './asked.ts';
import { ring, sparkline } from './charts.ts';
import { badge, certificateBadge, paged, problemCard, table, TONES, type Column } from './parts.ts';
import { errorTone, gapsOf, requestLayers, timeSpan, trafficTiles } from './tiles.ts';

/** With more backends the page leaves out the active requests, which HAProxy reports for each backend. */
const MOST_BACKENDS = 200;
const MOST_BANNERS = 3;
const MOST_TARGETS = 3;

const COLUMNS: Readonly<Record<Order, Column>> = {
  state: { title: 'State' },
  route: { title: 'Route' },
  tls: { title: 'TLS' },
  target: { title: 'Goes to' },
  requests: { title: 'Requests/s', isNumber: true },
  errors: { title: 'Errors', isNumber: true },
  latency: { title: 'p95', isNumber: true },
};

/** The counts of routes and the traffic of all, then a table of the routes. */
export async function overview(subject: Subject, asked: Asked) {
  const { served, now } = serving(subject);
  const backends = [
    ...new Set(entriesOf(served).flatMap(({ targets }) => targets.flatMap(({ backend }) => backend ?? []))),
  ];
  const hasActive = backends.length <= MOST_BACKENDS;
  const all = await survey(subject, hasActive ? backends : []);
  const rows = selectRows(all, { ...asked, search: asked.q, isReversed: asked.reverse });
  const { items, links } = paged(rows, '', asked);
  const columns = Object.entries(COLUMNS).map(([sort, column]) => sortable(column, sort as Order, asked));
  const errors = all.ofInstallation.filter(({ severity }) => severity === 'error');
  const cells = { all, now, minutes: asked.minutes, down: downServers(all.readings) };
  return {
    top: [
      errors.slice(0, MOST_BANNERS).map((problem) => problemCard(problem)),
      html`<div class="tiles">
        ${stateTile(all, asked)}${all.traffic && trafficTiles(all.traffic, ALL, asked.minutes)}
      </div>`,
      html`<p class="quiet">${sums(all, asked.minutes, hasActive)} ${problemLink(all)}</p>`,
      gapsOf(all, asked.minutes),
    ],
    content: [
      rows.length < all.routes.length &&
        html`<p class="quiet">
          ${numberText(rows.length)} of ${counted(all.routes.length, 'route')}.
          <a href="${urlOf('', { minutes: asked.minutes })}">Show all</a>
        </p>`,
      table(
        columns,
        items.map((row) => cellsOf(row, cells)),
        all.routes.length === 0 ? 'There are no routes yet. Add an Ingress or an HTTPRoute.' : '',
        'stacked routes',
      ),
      links,
    ],
  };
}

function stateTile(all: Survey, asked: Asked): Html {
  const counts = countStates(all);
  const parts = (['good', 'warned', 'broken'] as const).map((state) => ({
    state,
    tone: TONES[state],
    count: counts[state],
  }));
  const items = parts.map(({ state, tone, count }) => {
    const isChosen = asked.state === state;
    const url = urlOf('', { ...asked, page: 1, state: isChosen ? undefined : state });
    return html`<li>
      <a class="${tone}" href="${url}" ${isChosen && new Html('aria-current="true"')}
        ><b class="${count > 0 ? tone : 'quiet'}">${numberText(count)}</b> ${state}</a
      >
    </li>`;
  });
  return html`<section class="card wide">
    <h2>Routes</h2>
    <div class="states">
      ${ring(parts, numberText(all.routes.length))}
      <ul>
        ${items}
      </ul>
    </div>
  </section>`;
}

function sums({ traffic, uncounted, readings }: Survey, minutes: number, hasActive: boolean): HtmlValue {
  if (traffic === undefined) return 'No HAProxy pod reports its traffic.';
  const tally = traffic.tally(ALL, minutes);
  const servers = readings.flatMap((reading) => ('servers' in reading ? reading.servers : []));
  const unrouted = traffic.unrouted(minutes);
  const parts = [
    counted(tally.requests, 'request'),
    hasActive && `${servers.reduce((sum, { active }) => sum + active, 0)} active`,
    counted(tally.errors, 'error'),
    unrouted > 0 && `${numberText(unrouted)} without a route`,
  ];
  return `${timeSpan(tally, minutes)}, on ${counted(traffic.pods.length - uncounted.length, 'HAProxy pod')}: ${parts.filter(Boolean).join(', ')}.`;
}

function problemLink({ troubles }: Survey): HtmlValue {
  const count = troubles.filter(({ diagnosis }) => diagnosis.severity !== 'note').length;
  return count > 0 && html`<a href="./problems">${counted(count, 'problem')}, with next steps</a>`;
}

function sortable(column: Column, sort: Order, asked: Asked): Column {
  const isSorted = asked.sort === sort;
  const isDescending = Boolean(column.isNumber) !== asked.reverse;
  const url = urlOf('', { ...asked, page: 1, sort, reverse: isSorted && !asked.reverse });
  const order = isSorted && html`aria-sort="${isDescending ? 'descending' : 'ascending'}"`;
  const arrow = html`<span aria-hidden="true"> ${isSorted ? (isDescending ? '↓' : '↑') : '↕'}</span>`;
  return {
    ...column,
    head: html`<th scope="col" class="${column.isNumber && 'number'}" ${order}>
      <a href="${url}">${column.title}${arrow}</a>
    </th>`,
  };
}

interface Cells {
  readonly all: Survey;
  readonly now: number;
  readonly minutes: number;
  readonly down: ReturnType<typeof downServers>;
}

function cellsOf(
  { entry, state, problems, tally }: Row,
  { all, now, minutes, down }: Cells,
): readonly HtmlValue[] {
  const { id, object, targets, port } = entry;
  const [problem, ...further] = problems.filter(({ severity }) => severity !== 'note');
  const message = problem?.message.replace(/^\S+ \S+ rule \d+(?: \(".*?"\))?:? /, '');
  const isUsed = tally !== undefined && tally.requests > 0;
  return [
    badge(TONES[state], state),
    [
      html`<a href="${urlOf('route', { q: id, minutes })}">${routeText(entry)}</a>`,
      html`<small
        >${[object, ...(port ? [`port ${port.numbers[0]}`] : []), ...guardTitles(entry)].join(' · ')}</small
      >`,
      problem &&
        html`<small class="why ${TONES[state]}"
          >${message}${further.length > 0 && ` (and ${further.length} more)`}</small
        >`,
    ],
    tlsBadge(entry, problems, now),
    [
      targets.length === 0 && html`<span class="quiet">nowhere</span>`,
      targets.slice(0, MOST_TARGETS).map((target) => targetText(target, down)),
      targets.length > MOST_TARGETS && html`<small>and ${targets.length - MOST_TARGETS} more</small>`,
    ],
    isUsed && [
      sparkline(requestLayers(all.traffic!.steps(keyOf(entry), minutes, 15))),
      amountText(rateOf(tally)),
    ],
    isUsed &&
      html`<span class="${errorTone(tally) || 'quiet'}">${shareText(errorShare(tally))}</span
        >${tally.errors > 0 && html`<small>${amountText(tally.errors)} of ${amountText(tally.requests)}</small>`}`,
    isUsed && entry.routes.length > 0 && percentileText(tally, 0.95),
  ];
}

function tlsBadge({ tls, host }: Entry, problems: Row['problems'], now: number): HtmlValue {
  if (tls !== undefined)
    return tls === 'passthrough' ? badge('quiet', tls) : certificateBadge(tls, host, now);
  return problems.some(({ reason }) => OF_CERTIFICATES.test(reason)) && badge('bad', 'no certificate');
}

/** Only guards are named, since a dialect gives every route the same few other features. */
function guardTitles({ routes }: Entry): readonly string[] {
  const names = routes.flatMap(({ features }) =>
    features ? guardsOf(features).map(({ name }) => name) : [],
  );
  return [...new Set(names)].filter((name) => name !== 'closed').map(featureTitle);
}

function targetText(target: TargetRow, down: Cells['down']): Html {
  const { to, percent, ready, backend = '' } = target;
  if (isDeadEnd(target)) return html`<div>${badge('bad', to)} ${percent < 100 && `${percent} %`}</div>`;
  const up = Math.max(0, (ready ?? 0) - (down.get(backend)?.size ?? 0));
  const pods =
    ready !== undefined &&
    html`<span class="${up === 0 ? 'bad' : up < ready && 'warn'}"
      >${ready === 0 ? 'no ready pod' : `${up} of ${counted(ready, 'pod')} up`}</span
    >`;
  const share = percent < 100 && (percent > 0 ? `${percent} % · ` : 'by condition · ');
  return html`<div>${to} <small>${share}${pods}</small></div>`;
}
