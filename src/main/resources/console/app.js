// The page frame: navigation, time zone, theme and token entry.
import { token } from './api.js';
import { groupsView, groupView } from './groups.js';
import { html, render } from './lit-html/lit-html.js';
import { resetView } from './reset.js';
import { link, navigate, param, zone } from './route.js';
import { statusView } from './status.js';
import { redraw, refresh, start } from './store.js';
import { topicView } from './topic.js';
import { topicsView } from './topics.js';
import { dialog, empty, failure, icon, onSubmit, select } from './widgets.js';

const SECTIONS = /** @type {const} */ ([
  ['topics', 'Topics'],
  ['groups', 'Groups'],
  ['status', 'Status'],
]);
const VIEWS = [
  { name: 'topics', section: 'topics', show: topicsView },
  { name: 'topic', section: 'topics', show: topicView },
  { name: 'groups', section: 'groups', show: groupsView },
  { name: 'group', section: 'groups', show: groupView },
  { name: 'reset', section: 'groups', show: resetView },
  { name: 'status', section: 'status', show: statusView },
];
const LOCAL_ZONE = Intl.DateTimeFormat().resolvedOptions().timeZone;
const ZONES = [...new Set(['UTC', LOCAL_ZONE, ...Intl.supportedValuesOf('timeZone')])];
const prefersDark = matchMedia('(prefers-color-scheme: dark)');

const currentView = () => VIEWS.find(({ name }) => name === (param('view') || 'topics'));
const theme = () => localStorage.getItem('theme') ?? (prefersDark.matches ? 'dark' : 'light');

function toggleTheme() {
  localStorage.setItem('theme', theme() === 'dark' ? 'light' : 'dark');
  redraw();
}

/** @param {string} text */
function useToken(text) {
  sessionStorage.setItem('token', text.trim().replace(/^Bearer\s+/i, ''));
  dialog('token').querySelector('form')?.reset();
  dialog('token').close();
  refresh();
}

const tokenDialog = () => html`
  <dialog id="token" aria-labelledby="token-title">
    <form @submit=${onSubmit((fields) => useToken(fields.token))}>
      <h2 id="token-title">Access token</h2>
      <p>Paste a static token or a JWT. The console keeps it for this browser tab only.</p>
      <label>Token<input name="token" type="password" autocomplete="off" required pattern="[ -~]+"></label>
      <footer>
        <button type="button" ?hidden=${!token()} @click=${() => useToken('')}>Forget token</button>
        <button type="button" @click=${() => dialog('token').close()}>Cancel</button>
        <button class="primary">Use token</button>
      </footer>
    </form>
  </dialog>`;

function content() {
  try {
    return currentView()?.show() ?? empty('Page not found', 'Choose a page from the navigation.');
  } catch (error) {
    return failure(error);
  }
}

function page() {
  const links = SECTIONS.map(([view, title]) => {
    return html`<a href=${link({ view })} aria-current=${view === currentView()?.section}>${icon(view)}${title}</a>`;
  });
  return html`
    <aside>
      <a class="brand" href=${link({})} aria-label="Whence"><img src="console/logo.svg" alt=""><span>Whence</span></a>
      <nav aria-label="Main">${links}</nav>
    </aside>
    <header>
      <span>Time zone</span>
      ${select('Time zone', zone(), ZONES, (value) => navigate({ zone: value }))}
      <button title="Refresh" @click=${refresh}>${icon('refresh')}</button>
      <button title="Switch theme" @click=${toggleTheme}>${icon('theme')}</button>
      <button @click=${() => dialog('token').showModal()}>${icon('lock')}${token() ? 'Token set' : 'Token'}</button>
    </header>
    <main tabindex="-1">${content()}</main>
    ${tokenDialog()}`;
}

let shown = currentView();
start(() => {
  document.documentElement.dataset.theme = theme();
  render(page(), document.body);
  document.title = [document.querySelector('h1')?.textContent, 'Whence'].filter(Boolean).join(' · ');
  if (shown !== currentView()) {
    shown = currentView();
    document.querySelector('main')?.focus();
    scrollTo(0, 0);
  }
});
addEventListener('hashchange', redraw);
prefersDark.addEventListener('change', redraw);
addEventListener('keydown', (event) => {
  if (event.key !== '/' || document.activeElement?.matches('input, select')) return;
  event.preventDefault();
  document.querySelector('main')?.querySelector('input')?.select();
});
