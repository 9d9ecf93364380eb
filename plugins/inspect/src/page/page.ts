import { hash } from 'node:crypto';
import { Refused } from '@haptic/core/contract';
import { html, Html, type HtmlValue } from '@haptic/core/tools';
import type { Subject } from '../subject.ts';
import { SCRIPT, STYLE } from './assets.ts';
import { hostsView } from './hosts.ts';
import type { Asked } from './parts.ts';
import { certificatesView, changesView, explainView, podsView, problemsView, whyView } from './views.ts';

interface View {
  readonly title: string;
  readonly content: (subject: Subject, asked: Asked) => HtmlValue | Promise<HtmlValue>;
  /** Auto-refresh interval in milliseconds. Only views with an interval appear in the menu. */
  readonly interval?: number;
  /** Describes what the view's search box searches for. */
  readonly search?: string;
}

const VIEWS = new Map<string, View>([
  ['', { title: 'Hosts', content: hostsView, interval: 3_000, search: 'Host, Service or object' }],
  ['problems', { title: 'Problems', content: problemsView, interval: 3_000 }],
  ['changes', { title: 'Changes', content: changesView, interval: 1_000 }],
  [
    'certificates',
    { title: 'Certificates', content: certificatesView, interval: 10_000, search: 'Name or Secret' },
  ],
  ['pods', { title: 'HAProxy pods', content: podsView, interval: 3_000 }],
  ['why', { title: 'The way of a request', content: whyView }],
  ['explain', { title: 'The origin of a line', content: explainView }],
]);
const MISSING: View = { title: 'No such page', content: () => undefined };

const allowed = (text: string): string => `'sha256-${hash('sha256', text, 'base64')}'`;
const HEADERS = {
  'content-type': 'text/html; charset=utf-8',
  'content-security-policy': `default-src 'none'; style-src ${allowed(STYLE)}; script-src ${allowed(SCRIPT)}; img-src data:; connect-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'`,
  'cache-control': 'no-store',
  'referrer-policy': 'no-referrer',
  'x-content-type-options': 'nosniff',
};

export async function page(subject: Subject, { pathname, searchParams }: URL): Promise<Response> {
  const [, folder, name] = pathname.split('/');
  // Redirect to the URL with a trailing slash, which the page's relative links need.
  if (name === undefined) return new Response(null, { status: 302, headers: { location: `${folder}/` } });
  const view = VIEWS.get(name) ?? MISSING;
  const asked = {
    q: searchParams.get('q')?.trim() ?? '',
    page: Math.trunc(Number(searchParams.get('page'))) || 1,
  };
  const respond = (status: number, content: HtmlValue): Response => {
    const standby =
      subject.live?.isLeader === false &&
      html`<p class="card warn">
        This controller does not lead. <code>haptic page</code> opens the one that does.
      </p>`;
    return new Response(layout(view, asked, [standby, content]).text, { status, headers: HEADERS });
  };
  try {
    return respond(view === MISSING ? 404 : 200, await view.content(subject, asked));
  } catch (error) {
    if (!(error instanceof Refused)) throw error;
    return respond(422, html`<p class="card bad"><span class="message">${error.message}</span></p>`);
  }
}

function layout(view: View, { q }: Asked, content: HtmlValue): Html {
  const { title, interval, search } = view;
  return html`<!doctype html>
    <html lang="en">
      <head>
        <meta name="viewport" content="width=device-width, initial-scale=1" />
        <title>${title} · HAPTIC</title>
        <link rel="icon" href="data:," />
        ${new Html(`<style>${STYLE}</style>`)}
      </head>
      <body>
        ${header(view, q)}
        <main id="main">
          <div class="bar">
            <h1>${title}</h1>
            <label hidden><input type="checkbox" id="follow" checked /> Keep up to date</label>
          </div>
          ${search && html`<form role="search"><input type="search" name="q" value="${q}" aria-label="${search}" placeholder="${search}" /><button>Filter</button></form>`}
          <p id="state" class="bad" role="status"></p>
          <div id="live" data-interval="${interval}">${content}</div>
        </main>
        ${interval !== undefined && new Html(`<script type="module">${SCRIPT}</script>`)}
      </body>
    </html>`;
}

function header(current: View, q: string): Html {
  const menu = Array.from(
    VIEWS,
    ([path, view]) =>
      view.interval !== undefined &&
      html`<a href="./${path}" ${view === current && new Html('aria-current="page"')}>${view.title}</a>`,
  );
  return html`<header>
    <div>
      <a class="skip" href="#main">Skip to the content</a>
      <nav aria-label="Views"><b>HAPTIC</b>${menu}</nav>
      <form action="why">
        <label for="url">Where does a request go?</label>
        <input
          id="url"
          name="q"
          value="${current.content === whyView && q}"
          placeholder="URL or curl command"
          required
          autocomplete="off"
          autocapitalize="off"
          spellcheck="false"
        />
        <button>Why</button>
      </form>
    </div>
  </header>`;
}
