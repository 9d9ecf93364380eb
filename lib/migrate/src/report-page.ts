import { Html, html, type HtmlValue } from '@haptic/core/tools';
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

const STYLE = new Html(`
:root { color-scheme: light dark; --line: light-dark(#d5d9e0, #39404b); --soft: light-dark(#f5f6f8, #1d222a); }
body { font: 15px/1.5 system-ui, sans-serif; max-width: 76rem; margin: 0 auto; padding: 1rem 1rem 4rem; }
h2 { margin-top: 2.5rem; } nav { display: flex; gap: .3rem 1.2rem; flex-wrap: wrap; }
code, pre { font: 13px/1.45 ui-monospace, monospace; white-space: pre-wrap; overflow-wrap: anywhere; }
pre { margin: 0; } pre.file { background: var(--soft); padding: .7rem; margin: .5rem 0; border-radius: 6px; }
.equal { --tone: light-dark(#116329, #6fdd8b); } .differs { --tone: light-dark(#0b57b0, #8cc2ff); }
.incomplete { --tone: light-dark(#8a4b00, #f5bd5f); } .blocked { --tone: light-dark(#b3182b, #ff9a9a); }
.mark { color: var(--tone); font-weight: 600; white-space: nowrap; }
fieldset { display: grid; grid-template-columns: repeat(auto-fit, minmax(10rem, 1fr)); gap: .7rem; border: 0; padding: .5rem 0; margin: 1rem 0; }
label { background: var(--soft); border-top: 4px solid var(--tone); border-radius: 6px; padding: .7rem; cursor: pointer; }
label strong { display: block; font-size: 2rem; line-height: 1.2; } label small { display: block; }
.object { border: 1px solid var(--line); border-left: 4px solid var(--tone); border-radius: 6px; margin: .5rem 0; padding: .5rem .8rem; }
summary { cursor: pointer; overflow-wrap: anywhere; } summary > * { margin-right: .6rem; }
table { border-collapse: collapse; width: 100%; table-layout: fixed; margin: .5rem 0; }
th, td { text-align: left; vertical-align: top; padding: .4rem .8rem .4rem 0; border-top: 1px solid var(--line); overflow-wrap: anywhere; }
td p { margin: 0 0 .3rem; } .results th:first-child { width: 7rem; } .counts { max-width: 44rem; table-layout: auto; }
.counts th { overflow-wrap: normal; }
@media (max-width: 44rem) {
  .results thead { display: none; } .results tr { display: block; border-top: 1px solid var(--line); padding: .4rem 0; }
  .results td { display: block; border: 0; padding: .1rem 0; } .counts { font-size: 12px; }
}
${VERDICTS.map((verdict) => `body:has(#show-${verdict}:not(:checked)) #ingresses > .${verdict} { display: none; }`).join('\n')}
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
    Features: features.length > 0 && table('counts', ['Feature', ...VERDICTS], counts),
    Requests: requests.length > 0 && requestPart(report),
    Skipped:
      skipped.length > 0 &&
      table(
        '',
        ['Ingress', 'Why'],
        skipped.map((one) => [nameOf(one), one.reason]),
      ),
    Unread:
      unread.length > 0 &&
      table(
        '',
        ['File', 'Why'],
        unread.map((one) => [one.file, one.reason]),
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
        <main>
          <h1>${title}</h1>
          <nav>${sections.map(([name]) => html`<a href="#${name.toLowerCase()}">${name}</a>`)}</nav>
          <fieldset>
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
  return html`<span class="mark ${verdict}">${text}</span>`;
}

function card(verdict: Verdict, count: number): Html {
  return html`<label class="${verdict}">
    <strong>${count}</strong> <input type="checkbox" id="show-${verdict}" checked /> ${mark(verdict)}
    <small>${MEANINGS[verdict]}</small>
  </label>`;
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
  return html`<details class="object ${verdict}" ${verdict === 'blocked' && 'open'}>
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
    ${rows.length > 0 && table('results', ['Result', 'Requests', 'Example', 'Before', 'With HAPTIC'], rows)}`;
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
      html`<details class="object ${verdict}" ${outcome !== 'same' && 'open'}>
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
