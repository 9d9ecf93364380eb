/** Colours, type, cards, badges and tables. The status page and the report of `haptic migrate` share them. */
export const BASE_STYLE = `
:root {
  color-scheme: light dark;
  --ground: light-dark(#f3f5f9, #0e1117);
  --card: light-dark(#fff, #171c25);
  --soft: light-dark(#f6f8fb, #1e2430);
  --line: light-dark(#e0e4ec, #2c3442);
  --text: light-dark(#161b26, #e7ebf2);
  --quiet: light-dark(#566072, #a0abbd);
  --link: light-dark(#1554c0, #8ab6ff);
  --good: light-dark(#0f6b36, #62d691);
  --warn: light-dark(#805000, #f0bf5a);
  --bad: light-dark(#b51d2c, #ff9198);
  --good-fill: light-dark(#25a35a, #36b86f);
  --warn-fill: light-dark(#eda517, #e0a62e);
  --bad-fill: light-dark(#e0404d, #ef5a66);
  --link-fill: light-dark(#4d86ec, #5b91f0);
}
* { box-sizing: border-box }
body { margin: 0; background: var(--ground); color: var(--text); font: 0.9rem/1.5 system-ui, sans-serif; overflow-wrap: anywhere }
header { background: var(--card); border-bottom: 1px solid var(--line) }
header > div, main { max-width: 84rem; margin: auto; padding: 0 1.25rem }
main { padding-bottom: 3rem }
header > div, nav, .bar { display: flex; flex-wrap: wrap; gap: 0 1.25rem; align-items: center }
header > div, .bar { justify-content: space-between }
header nav > * { padding: 0.85rem 0 0.7rem; border-bottom: 3px solid transparent; white-space: nowrap }
header nav a { color: var(--quiet); font-weight: 500; text-decoration: none }
header nav a:hover, header nav [aria-current] { color: var(--text); border-color: var(--link-fill) }
.brand { color: var(--link); letter-spacing: 0.12em }
a { color: var(--link); text-underline-offset: 0.15em }
:focus-visible { outline: 2px solid var(--link); outline-offset: 2px }
h1 { font-size: 1.35rem; line-height: 1.3; margin: 1rem 0 0.5rem }
h2 { font-size: 1rem; margin: 1.5rem 0 0.5rem }
.card > h2:first-child { margin: 0 0 0.25rem }
p { margin: 0.25rem 0 }
code, pre { font: 0.93em/1.45 ui-monospace, monospace; white-space: pre-wrap }
.card { background: var(--card); border: 1px solid var(--line); border-radius: 10px; padding: 0.8rem 1rem; margin: 0.75rem 0 }
.card.marked { border-left: 4px solid var(--fill) }
.good { --tone: var(--good); --fill: var(--good-fill) }
.warn { --tone: var(--warn); --fill: var(--warn-fill) }
.bad { --tone: var(--bad); --fill: var(--bad-fill) }
.info { --tone: var(--link); --fill: var(--link-fill) }
.quiet { --tone: var(--quiet); --fill: var(--line) }
:is(span, p, small, b, strong):is(.good, .warn, .bad, .quiet) { color: var(--tone) }
small { color: var(--quiet); font-size: 0.9em }
.badge { display: inline-block; color: var(--tone); background: color-mix(in srgb, var(--fill) 15%, var(--card)); border-radius: 1rem; padding: 0 0.55rem; font-size: 0.8rem; font-weight: 600; white-space: nowrap }
.badge.quiet { background: var(--ground) }
.tiles { display: grid; grid-template-columns: repeat(auto-fit, minmax(15rem, 1fr)); gap: 0.75rem; margin: 0.5rem 0 }
.tiles > .card { margin: 0 }
.figure { font-size: 1.7rem; font-weight: 650; line-height: 1.25; font-variant-numeric: tabular-nums }
table { width: 100%; border-collapse: collapse }
th, td { text-align: left; vertical-align: top; padding: 0.5rem 1rem 0.5rem 0 }
:is(th, td):last-child { padding-right: 0 }
th { color: var(--quiet); font-size: 0.8rem; font-weight: 600; overflow-wrap: normal }
tbody tr { border-top: 1px solid var(--line) }
@media (max-width: 48rem) {
  header > div, main { padding-inline: 0.75rem }
  header nav { column-gap: 0.9rem }
  header nav > * { padding: 0.4rem 0 0.2rem }
  .tiles { grid-template-columns: 1fr 1fr; gap: 0.5rem }
  .card { padding: 0.65rem 0.75rem }
  .figure { font-size: 1.35rem }
}`;

export const STYLE = `${BASE_STYLE}
.skip:not(:focus) { position: absolute; clip-path: inset(50%); width: 1px; height: 1px; overflow: hidden }
form { display: flex; gap: 0.5rem; align-items: center; margin: 0.5rem 0 }
header form { flex: 0 1 27rem }
#filter { margin-top: 1rem }
input, button, select { font: inherit; padding: 0.35rem 0.7rem; border: 1px solid color-mix(in srgb, var(--quiet) 70%, var(--card)); border-radius: 7px; background: var(--card); color: inherit; white-space: nowrap }
form input { flex: 1; min-width: 0 }
::placeholder { color: var(--quiet) }
button { color: var(--link); font-weight: 600; cursor: pointer }
#state { margin: 0 }
small { display: block }
.message { white-space: pre-wrap }
.tiles h2:first-child { color: var(--quiet); font-size: 0.8rem; margin: 0 }
.tiles .card { display: flex; flex-direction: column }
.figure small { display: inline; font-size: 0.8rem; font-weight: 400 }
.states { display: flex; gap: 1.25rem; align-items: center; flex: 1; margin-top: 0.4rem }
.states svg { width: 7rem; flex: none }
.states circle { fill: none; stroke: var(--fill); stroke-width: 4.5 }
.states text { fill: var(--text); font-size: 8px; font-weight: 650; text-anchor: middle }
.states ul { list-style: none; margin: 0; padding: 0; flex: 1 }
.states a { display: flex; gap: 0.5rem; align-items: baseline; padding: 0.1rem 0.5rem; border-radius: 6px; color: inherit; text-decoration: none; white-space: nowrap }
.states a:hover, .states [aria-current] { background: color-mix(in srgb, var(--fill) 15%, var(--card)) }
.states b { font-size: 1.25rem; min-width: 1.8rem; text-align: right }
.chart { display: block; width: 100%; height: 3.75rem; margin-top: auto; border-bottom: 1px solid var(--line); overflow: visible }
.chart path, .spark path { fill: var(--fill) }
.chart rect { fill: transparent }
.chart rect:hover { fill: color-mix(in srgb, var(--text) 10%, transparent) }
.chart path.line { fill: none; stroke: var(--fill); stroke-width: 2; stroke-linejoin: round; stroke-linecap: round; vector-effect: non-scaling-stroke }
.axis { display: flex; justify-content: space-between; gap: 0.5rem; color: var(--quiet); font-size: 0.72rem; margin: 0.15rem 0 0 }
.key { margin-bottom: 0.4rem; font-size: 0.78rem }
.key span { color: var(--quiet) !important; margin-right: 0.5rem; display: inline-block }
.key span::before { content: ''; display: inline-block; width: 0.55rem; height: 0.55rem; margin-right: 0.3rem; border-radius: 2px; background: var(--fill) }
.spark { width: 5rem; height: 1.1rem; margin-right: 0.6rem; vertical-align: text-bottom; float: left }
.meter { width: 100%; min-width: 3rem; height: 0.6rem } .meter rect { fill: var(--fill) }
.sheet { padding-block: 0.2rem }
.stacked td { min-width: 4.5rem }
.stacked th { white-space: nowrap }
.sheet th a { color: inherit; text-decoration: none; display: inline-block; padding: 0.2rem 0 }
.sheet th a:hover, .sheet [aria-sort] a { color: var(--link) }
.number { text-align: right; white-space: nowrap; font-variant-numeric: tabular-nums }
.routes td { padding-block: 0.4rem }
.routes td:nth-child(2) { width: 47% }
.routes td:nth-child(2) > a + small { display: inline-block }
.routes td:nth-child(2) > a { margin-right: 0.6rem; font-weight: 600; text-decoration: none }
.routes td:nth-child(2) > a:hover { text-decoration: underline }
.routes td:nth-child(4) { min-width: 11rem }
.routes td:nth-child(5) { min-width: 9.5rem }
.why { display: -webkit-box; -webkit-box-orient: vertical; -webkit-line-clamp: 2; overflow: hidden }
.columns { display: grid; grid-template-columns: 1fr 1fr; gap: 0 0.75rem; align-items: start }
.pages { justify-content: center }
@media (max-width: 60rem) {
  header form { flex: 1 1 100% }
  .columns { grid-template-columns: 1fr }
  .stacked :is(table, tbody, thead, tr, td) { display: block }
  .stacked thead, .stacked td:empty { display: none }
  .stacked tr { padding: 0.5rem 0 }
  .stacked:not(.routes) tbody tr:first-child { border: 0 }
  .stacked td { padding: 0 0 0 6rem; position: relative; text-align: left }
  .stacked td::before { content: attr(data-label); color: var(--quiet); font-size: 0.8rem; position: absolute; left: 0 }
  .stacked.routes thead { display: block }
  .stacked.routes tr { display: flex; flex-wrap: wrap; gap: 0.15rem 0.8rem }
  .stacked.routes tr > :is(th, td) { padding: 0; min-width: 0 }
  .stacked.routes td::before { position: static; content: none }
  .stacked.routes td:nth-child(2) { width: calc(100% - 5.5rem); order: -1; flex: auto }
  .stacked.routes td:nth-child(4) { flex: 1 1 60%; text-align: right }
  .stacked.routes td:nth-child(4) small { display: inline }
  .stacked.routes td.number::after { content: ' ' attr(data-label); color: var(--quiet); font-size: 0.75rem }
  .stacked.routes td.number small { display: none }
  .stacked.routes td:first-child { order: -1; align-self: start }
  .stacked.routes td:nth-child(3):not(:empty)::before { content: 'TLS ' }
  .spark { width: 3rem }
}
@media (max-width: 48rem) {
  .tiles .wide { grid-column: 1 / -1 }
  .states svg { width: 5.5rem }
  .chart { height: 2.75rem }
  .axis span:nth-child(2) { display: none }
}`;
