export const STYLE = `
:root {
  color-scheme: light dark;
  --ground: light-dark(#f5f6f8, #12151a);
  --card: light-dark(#fff, #1b2027);
  --line: light-dark(#d9dde3, #343c47);
  --text: light-dark(#191d23, #e6e9ee);
  --quiet: light-dark(#545d6a, #a3adbb);
  --link: light-dark(#0a58b8, #82b8ff);
  --good: light-dark(#12692f, #6fd68f);
  --warn: light-dark(#7d5200, #edbf5c);
  --bad: light-dark(#b3202a, #ff9494);
}
* { box-sizing: border-box }
body { margin: 0; background: var(--ground); color: var(--text); font: 0.94rem/1.5 system-ui, sans-serif; overflow-wrap: anywhere }
header { background: var(--card); border-bottom: 1px solid var(--line) }
header > div, main { max-width: 72rem; margin: auto; padding: 0.75rem 1rem }
nav, form, .bar { display: flex; flex-wrap: wrap; gap: 0.25rem 1rem; align-items: center }
.bar { justify-content: space-between }
nav a { padding: 0.35rem 0; text-decoration: none; border-bottom: 2px solid transparent }
nav [aria-current] { color: var(--text); border-color: var(--link) }
nav b { letter-spacing: 0.08em }
a { color: var(--link) }
:focus-visible { outline: 2px solid var(--link); outline-offset: 2px }
.skip:not(:focus) { position: absolute; top: -4rem }
form { gap: 0.25rem 0.5rem; margin: 0.5rem 0 }
input, button { font: inherit; padding: 0.4rem 0.7rem; border: 1px solid var(--quiet); border-radius: 6px; background: var(--card); color: inherit }
form input { flex: 1 1 12rem; min-width: 0 }
::placeholder { color: var(--quiet) }
button { background: var(--link); border-color: var(--link); color: var(--card); cursor: pointer }
h1 { font-size: 1.35rem; margin: 0.5rem 0 }
h2 { font-size: 1rem; margin: 0 0 0.25rem }
p { margin: 0.25rem 0 }
code, pre { font: 0.93em ui-monospace, monospace; white-space: pre-wrap }
.message { white-space: pre-wrap }
.card { background: var(--card); border: 1px solid var(--line); border-radius: 8px; padding: 0.7rem 1rem; margin: 0.75rem 0 }
.good { color: var(--good) } .warn { color: var(--warn) } .bad { color: var(--bad) } .quiet, small { color: var(--quiet) }
.badge { border: 1px solid; border-radius: 1rem; padding: 0 0.5rem; font-size: 0.85em; font-weight: 600; white-space: nowrap }
.route, .target { display: grid; gap: 0.25rem 1rem; grid-template-columns: 1fr 3fr }
.route { border-top: 1px solid var(--line); padding: 0.45rem 0 }
.target { grid-template-columns: 1fr 2fr }
.target ul { list-style: none; margin: 0; padding: 0 }
small { display: block }
table { width: 100%; border-collapse: collapse }
th, td { text-align: left; vertical-align: top; padding: 0.4rem 1rem 0.4rem 0 }
th { color: var(--quiet); font-weight: 500; white-space: nowrap }
tbody tr { border-top: 1px solid var(--line) }
td { min-width: 7rem }
td a { white-space: nowrap }
@media (max-width: 44rem) {
  header label { width: 100% }
  .route, .target { grid-template-columns: 1fr }
  .target, .target ul { padding-left: 0.75rem }
  thead, td:empty { display: none }
  tr, td { display: block }
  tr { padding: 0.4rem 0 }
  tbody tr:first-child { border: 0 }
  td { padding: 0 0 0 5.5rem; position: relative }
  td::before { content: attr(data-label); color: var(--quiet); position: absolute; left: 0 }
}`;

/** Auto-refreshes the page while it is visible, unless the user has paused that, or has focused or selected something. */
export const SCRIPT = `
const [live, follow, state] = ['live', 'follow', 'state'].map((id) => document.getElementById(id));
const isFree = () => follow.checked && !document.hidden && !live.contains(document.activeElement) && getSelection().isCollapsed;
follow.parentElement.hidden = false;
for (;;) {
  await new Promise((resolve) => setTimeout(resolve, live.dataset.interval));
  if (!isFree()) continue;
  try {
    const text = await (await fetch(location.href)).text();
    const next = new DOMParser().parseFromString(text, 'text/html').getElementById('live');
    if (isFree() && !next.isEqualNode(live)) live.replaceChildren(...next.childNodes);
    state.textContent = '';
  } catch {
    state.textContent = 'The controller does not answer. This is the last known state.';
  }
}`;
