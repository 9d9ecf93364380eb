import { Html, html, type HtmlValue } from '@haptic/core/tools';
import { BASE_STYLE } from '@haptic/inspect/style';
import { toYaml, valuesYaml } from './files.ts';
import { percentOf, trafficSummary } from './findings.ts';
import {
  MEANINGS,
  nameOf,
  partsOf,
  verdictOf,
  VERDICTS,
  type IngressReport,
  type Item,
  type ObjectReport,
  type Report,
  type Traffic,
  type Verdict,
} from './report.ts';

const TONES = { equal: 'good', differs: 'info', incomplete: 'warn', blocked: 'bad' } as const;

const STYLE = new Html(`${BASE_STYLE}
pre { margin: 0 } pre.file { background: var(--card); border: 1px solid var(--line); padding: .7rem; margin: .5rem 0; border-radius: 10px }
.card pre.file { background: var(--soft) }
fieldset { border: 0; padding: 0; min-width: 0 } legend { color: var(--quiet); padding: 0 0 .4rem }
label { cursor: pointer } label .figure, label small { display: block } label .figure { color: var(--tone) }
details.card { margin: .5rem 0 }
summary { cursor: pointer } summary > * { margin-right: .6rem }
table { table-layout: fixed } details table { margin: .5rem 0 }
td p { margin: 0 0 .3rem } .results th:first-child { width: 8rem } .counts { max-width: 44rem; table-layout: auto }
@media (max-width: 48rem) {
  .results thead { display: none } .results tr { display: block; padding: .4rem 0 }
  .results td { display: block; padding: .1rem 0 } .counts { font-size: 12px } .counts :is(th, td) { padding-right: .3rem }
}
${VERDICTS.map((verdict) => `body:has(#show-${verdict}:not(:checked)) #ingresses > .${TONES[verdict]} { display: none; }`).join('\n')}
`);

const OUTCOMES = {
  failed: ['blocked', 'unexpected'],
  ours: ['differs', 'on purpose'],
  same: ['equal', 'same'],
} as const;

/** The report as one self-contained HTML file without scripts. */
export function reportPage(report: Report): string {
  const { ingresses, features, requests, skipped, unread, traffic, notes, summary, takeover } = report;
  const title = `Move to ${report.to === 'gateway' ? 'Gateway API' : 'HAPTIC'}`;
  const counts = features.map((one) => [
    one.feature,
    ...VERDICTS.map((verdict) => one[verdict] > 0 && mark(verdict, one[verdict])),
  ]);
  const parts = partsOf(report);
  const sections = Object.entries({
    Installation: parts.length > 0 && parts.map((one) => objectPart(one, undefined, one.kind)),
    Traffic: traffic && trafficPart(traffic),
    Ingresses: ingresses.map((one) => objectPart(one, spellingPart(one))),
    Features: features.length > 0 && sheet(table('counts', ['Feature', ...VERDICTS], counts)),
    Requests: requests.length > 0 && requestPart(report),
    Skipped:
      skipped.length > 0 &&
      sheet(
        table(
          '',
          ['Ingress', 'Why'],
          skipped.map((one) => [nameOf(one), one.reason]),
        ),
      ),
    Unread:
      unread.length > 0 &&
      sheet(
        table(
          '',
          ['File', 'Why'],
          unread.map((one) => [one.file, one.reason]),
        ),
      ),
    Values: html`<p>Install the chart with these values.</p>
      <pre class="file">${valuesYaml(report)}</pre>
      <p>Add these when the old controller has given up its classes and addresses.</p>
      <pre class="file">${toYaml(takeover)}</pre>`,
  }).filter(([, content]) => content);
  return html`<!doctype html>
    <html lang="en">
      <head>
        <meta charset="utf-8" />
        <meta name="viewport" content="width=device-width, initial-scale=1" />
        <meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'" />
        <title>${title}</title>
        <style>
          ${STYLE}
        </style>
      </head>
      <body>
        <header>
          <div>
            <nav>
              <b class="brand">HAPTIC</b
              >${sections.map(([name]) => html`<a href="#${name.toLowerCase()}">${name}</a>`)}
            </nav>
          </div>
        </header>
        <main>
          <h1>${title}</h1>
          <fieldset class="tiles">
            <legend>Ingresses to show, of ${ingresses.length}</legend>
            ${VERDICTS.toReversed().map((verdict) => card(verdict, summary[verdict]))}
          </fieldset>
          ${notes.map((note) => html`<p>${note}</p>`)}
          ${sections.map(
            ([name, content]) =>
              html`<section id="${name.toLowerCase()}">
                <h2>${name}</h2>
                ${content}
              </section>`,
          )}
        </main>
      </body>
    </html>`.text;
}

function mark(verdict: Verdict, text: string | number = verdict): Html {
  return html`<span class="badge ${TONES[verdict]}">${text}</span>`;
}

function card(verdict: Verdict, count: number): Html {
  return html`<label class="card ${TONES[verdict]}">
    <strong class="figure">${count}</strong>
    <input type="checkbox" id="show-${verdict}" checked /> ${mark(verdict)}
    <small>${MEANINGS[verdict]}</small>
  </label>`;
}

function sheet(content: Html): Html {
  return html`<div class="card">${content}</div>`;
}

function table(style: string, heads: readonly string[], rows: readonly (readonly HtmlValue[])[]): Html {
  const body = rows.map(
    (cells) =>
      html`<tr>
        ${cells.map((cell) => html`<td>${cell}</td>`)}
      </tr>`,
  );
  return html`<table class="${style}">
    <thead>
      <tr>
        ${heads.map((head) => html`<th>${head}</th>`)}
      </tr>
    </thead>
    <tbody>
      ${body}
    </tbody>
  </table>`;
}

function objectPart(object: ObjectReport, more?: HtmlValue, kind?: string): Html {
  const { verdict, controller, items } = object;
  return html`<details class="card marked ${TONES[verdict]}" ${verdict === 'blocked' && 'open'}>
    <summary><b>${nameOf(object)}</b> ${mark(verdict)} <small>${kind ?? controller}</small></summary>
    ${items.length > 0 ? table('results', ['Result', 'Today', 'With HAPTIC'], items.map(itemCells)) : html`<p>Nothing to translate.</p>`}
    ${more}
  </details>`;
}

function itemCells({ name, value, kind, verdict, message, spelling, lines }: Item): HtmlValue[] {
  return [
    mark(verdict, kind),
    html`<code><b>${name}</b></code>
      <pre>${value}</pre>`,
    [
      lines?.map(
        (one) =>
          html`<p>
            ${mark(verdictOf(one), one.kind)} line ${one.line}, <code>${one.text}</code> ${one.message}
          </p>`,
      ),
      (!lines || kind === 'invalid') && message !== '' && html`<p>${message}</p>`,
      Object.keys(spelling).length > 0 && html`<pre>${toYaml(spelling)}</pre>`,
    ],
  ];
}

function spellingPart({ spellings }: IngressReport): HtmlValue {
  const groups = Map.groupBy(Object.keys(spellings), (service) =>
    toYaml({ annotations: spellings[service] }),
  );
  return [...groups].map(
    ([text, services]) =>
      html`<details>
        <summary>Annotations of HAPTIC for the paths to ${services.join(', ')}</summary>
        <pre class="file">${text}</pre>
      </details>`,
  );
}

function trafficPart(traffic: Traffic): Html {
  const rows = traffic.groups.map(({ verdict, requests, share, host, example, before, after }) => [
    mark(verdict),
    `${requests} (${percentOf(share)})`,
    html`${host} <code>${example}</code>`,
    before,
    after,
  ]);
  return html`<p>${trafficSummary(traffic)}.</p>
    ${rows.length > 0 && sheet(table('results', ['Result', 'Requests', 'Example', 'Before', 'With HAPTIC'], rows))}`;
}

function requestPart({ requests, to }: Report): Html {
  const isGateway = to === 'gateway';
  const groups = Object.entries(OUTCOMES).map(([outcome, [verdict, usual]]) => {
    const word = isGateway && outcome === 'ours' ? 'different' : usual;
    const rows = requests
      .filter((row) => row.outcome === outcome)
      .map(({ id, request, expected, answer, notes }) => [
        id,
        html`<code>${request}</code>`,
        expected,
        [answer, ...notes].map((text) => html`<p>${text}</p>`),
      ]);
    return (
      rows.length > 0 &&
      html`<details class="card marked ${TONES[verdict]}" ${outcome !== 'same' && 'open'}>
        <summary><b>${rows.length}</b> ${mark(verdict, word)}</summary>
        ${table('results', [isGateway ? 'Ingress' : 'Case', 'Request', 'Before', isGateway ? 'With the Gateway' : 'With HAPTIC'], rows)}
      </details>`
    );
  });
  if (isGateway)
    return html`<p>The same requests, sent through the Ingresses and through the new objects.</p>
      ${groups}`;
  return html`<p>
      Sample Ingresses with your annotations: the recorded answer of the old controller, and that of a real
      HAProxy.
    </p>
    ${groups}`;
}
