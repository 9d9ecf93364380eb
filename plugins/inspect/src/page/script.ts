/**
 * Filters while the user types, and refreshes the page while it is visible. A part stays as it is while the user has focused or selected
 * something in it.
 */
export const SCRIPT = `
const [follow, state, filter] = ['follow', 'state', 'filter'].map((id) => document.getElementById(id));
let newest = 0;
async function refresh() {
  const turn = ++newest;
  try {
    const text = await (await fetch(location.href)).text();
    if (turn !== newest) return;
    const next = new DOMParser().parseFromString(text, 'text/html');
    for (const part of document.querySelectorAll('[data-live]')) {
      const fresh = next.getElementById(part.id);
      const isUsed = part.contains(document.activeElement) || (!getSelection().isCollapsed && getSelection().containsNode(part, true));
      if (!isUsed && !fresh.isEqualNode(part)) part.replaceChildren(...fresh.childNodes);
    }
    state.textContent = '';
  } catch {
    state.textContent = 'The controller does not answer. This is the last known state.';
  }
}
let typing;
filter?.addEventListener('input', () => {
  history.replaceState(null, '', '?' + new URLSearchParams(new FormData(filter)));
  clearTimeout(typing);
  typing = setTimeout(refresh, 150);
});
follow.parentElement.hidden = false;
for (;;) {
  await new Promise((resolve) => setTimeout(resolve, document.body.dataset.interval));
  if (follow.checked && !document.hidden) await refresh();
}`;
