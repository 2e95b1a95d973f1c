// The frame of the page: the header, the connection's state and the current view.
import { html, nothing, render } from '../shared/html.js';
import { Code, ConnectionError, hasCode, needsLogin } from './api/client.js';
import { healthOf, isOutOfDate, memberName, selfOf } from './cluster/health.js';
import { otherConsoles } from './cluster/links.js';
import { standbyNotice, standbyOf } from './cluster/standby.js';
import { clusterView } from './cluster/view.js';
import { suspendChanges } from './keys/changes.js';
import { suspendHistory } from './keys/detail.js';
import { keysView } from './keys/view.js';
import { leasesView } from './leases/view.js';
import { certificateHint, loginView, userMenu } from './login.js';
import { connection, pollNow } from './poller.js';
import { claimHistoryEntry, finishSignOut, tab as thisTab } from './session.js';
import { suspendTop, topView } from './top/view.js';
import { badge, errorNotice, placeholder, userText } from './ui/components.js';
import { formatDuration, formatTime } from './ui/format.js';
import { redraw, setRenderer } from './ui/redraw.js';
import { currentRoute, linkTo } from './ui/route.js';
import { toast } from './ui/toast.js';

/** @typedef {import('./api/types.js').ClusterState} ClusterState */
/** @typedef {{name: string, title: string, draw: (state: ClusterState, parameters: URLSearchParams) => unknown}} View */

/** @type {View} */
const CLUSTER = { name: 'cluster', title: 'Cluster', draw: clusterView };
/** @type {View} */
const KEYS = { name: 'keys', title: 'Keys', draw: keysView };
/** @type {View} */
const TOP = { name: 'top', title: 'Top', draw: topView };
/** @type {View} */
const LOGIN = { name: 'login', title: 'Sign in', draw: loginView };
/** @type {View[]} */
const TABS = [CLUSTER, KEYS, { name: 'leases', title: 'Leases', draw: leasesView }, TOP];

const SIGN_OUT_NOTICE = html`<p class="notice warning" role="alert">The member has not confirmed the last sign-out. This tab no longer has
  that login, which also expires when it is not used.</p>`;

/**
 * Returns the view that the user asked for, or the one that says why it is not available.
 * @param {View} wanted
 * @param {ClusterState} state
 * @returns {View}
 */
function availableView(wanted, state) {
  if (wanted === CLUSTER) return wanted;
  if (!state.gatewayEnabled && wanted !== LOGIN) {
    const text = html`This member runs with <code>--enable-grpc-gateway=false</code>, so its console shows only the cluster view.`;
    return { ...wanted, draw: () => html`<h1>${wanted.title}</h1><div class="card">${placeholder(text)}</div>` };
  }
  return state.access.authEnabled && !state.access.user ? LOGIN : wanted;
}

function connectionNotice() {
  const { state, error, receivedAtMillis } = connection;
  if (!(error instanceof ConnectionError)) {
    // With --secure, a member serves only root's certificate until authentication is enabled.
    return html`${errorNotice('Cannot read the state of the cluster', error)}${hasCode(error, Code.PERMISSION_DENIED) ? certificateHint() : nothing}`;
  }
  return html`<p class="notice danger" role="alert"><strong>Connection lost.</strong> The member does not respond, and the page keeps trying.
    ${state ? html`You see its view from ${formatTime(receivedAtMillis)}. ${otherConsoles(state)}` : nothing}</p>`;
}

/**
 * Says whether the member's data is the current data of a cluster that takes writes, and otherwise why not.
 * @param {ClusterState} state
 */
function freshness(state) {
  const { tone, text } = healthOf(state, selfOf(state));
  const standby = standbyOf(state);
  if (standby && standby.state !== 'fenced') return badge(tone, `Standby: ${text.toLowerCase()}`);
  return badge(tone, tone === 'good' ? 'Live' : text);
}

/** @param {ClusterState} state */
function source(state) {
  const ageSeconds = Math.round((Date.now() - connection.receivedAtMillis) / 1000);
  return html`<span class="source"><span class="muted">View of</span> <strong>${userText(memberName(selfOf(state)), 40)}</strong>
    ${connection.error || ageSeconds > 3 ? badge('danger', `${formatDuration(ageSeconds)} old`) : freshness(state)}</span>`;
}

function drawPage() {
  claimHistoryEntry();
  const { state } = connection;
  const route = currentRoute();
  const wanted = [...TABS, LOGIN].find(({ name }) => name === route.view) ?? CLUSTER;
  const view = state && availableView(wanted, state);
  if (view !== KEYS || document.hidden) suspendChanges();
  if (view !== KEYS || document.hidden || !route.parameters.get('key')) suspendHistory();
  if (view !== TOP || document.hidden) suspendTop();
  document.title = `${wanted.title} · Jangada console`;
  render(html`
    <header class="app-bar">
      <span class="brand"><img src="/console/static/shared/logo.svg" alt="">Jangada <span class="muted">console</span></span>
      <nav aria-label="Views">
        ${TABS.map((tab) => html`<a href=${linkTo(tab.name)} aria-current=${tab === wanted ? 'page' : nothing}>${tab.title}</a>`)}
      </nav>
      ${state ? html`<div class="toolbar session">${source(state)} ${userMenu(state)}</div>` : nothing}
    </header>
    <main class="stack">
      ${thisTab.signOutUnconfirmed ? SIGN_OUT_NOTICE : nothing}
      ${needsLogin(connection.error) ? loginView() : connectionNotice()}
      ${state && view !== LOGIN && !isOutOfDate() ? standbyNotice(state) : nothing}
      ${state && view ? view.draw(state, route.parameters) : connection.error ? nothing : placeholder('Connecting…')}
      ${toast()}
    </main>`, document.body);
}

setRenderer(drawPage);
addEventListener('hashchange', redraw);
document.addEventListener('visibilitychange', () => {
  pollNow();
  redraw();
});
finishSignOut();
pollNow();
redraw();
