// Polls the member's view of the cluster while the tab is visible.
import { call, needsLogin } from './api/client.js';
import { readToken, storeToken } from './api/token.js';
import { addSample } from './cluster/samples.js';
import { observeUser } from './session.js';
import { closeDialogs } from './ui/dialog.js';
import { redraw } from './ui/redraw.js';
import { showToast } from './ui/toast.js';

const INTERVAL_MILLIS = 1000;
const TIMEOUT_MILLIS = 4000;

export const connection = {
  /** @type {import('./api/types.js').ClusterState | undefined} the last state, which stays when the connection is lost */
  state: undefined,
  receivedAtMillis: 0,
  /** @type {unknown} why the last poll failed */
  error: undefined,
  loginExpired: false,
};

let timer = 0;
let inFlight = new AbortController();

/** Polls at once, and then once a second. */
export async function pollNow() {
  clearTimeout(timer);
  inFlight.abort();
  if (document.hidden) return;
  const { signal } = (inFlight = new AbortController());
  const [result] = await Promise.allSettled([call('state', {}, AbortSignal.any([signal, AbortSignal.timeout(TIMEOUT_MILLIS)]))]);
  if (signal.aborted) return;
  timer = setTimeout(pollNow, INTERVAL_MILLIS);
  connection.error = result.status === 'rejected' ? result.reason : undefined;
  if (result.status === 'fulfilled') accept(result.value);
  if (needsLogin(connection.error)) {
    connection.state = undefined;
    expireLogin();
  }
  redraw();
}

/** @param {import('./api/types.js').ClusterState} state */
function accept(state) {
  observeUser(state.access.user);
  state.members.sort((a, b) => Number(!a.name) - Number(!b.name) || a.name.localeCompare(b.name, 'en', { numeric: true }));
  connection.state = state;
  connection.receivedAtMillis = Date.now();
  addSample(state);
  if (state.access.expired) expireLogin();
}

function expireLogin() {
  if (!readToken()) return;
  storeToken(null);
  connection.loginExpired = true;
  closeDialogs();
  showToast('');
}
