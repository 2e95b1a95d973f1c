// The login form, and the user's name in the page's header.
import { html, nothing } from '../shared/html.js';
import { call } from './api/client.js';
import { readToken, storeToken } from './api/token.js';
import { connection, pollNow } from './poller.js';
import { observeUser, signOut } from './session.js';
import { errorNotice, onSubmit, userText } from './ui/components.js';
import { redraw } from './ui/redraw.js';
import { currentRoute, linkTo } from './ui/route.js';

/** @type {unknown} */
let error;
let busy = false;

/** @param {(name: string) => string} field */
async function signIn(field) {
  if (busy) return;
  busy = true;
  error = undefined;
  redraw();
  try {
    storeToken((await call('auth/authenticate', { name: field('user'), password: field('password') })).token);
    observeUser(field('user'));
    connection.loginExpired = false;
    await pollNow();
    if (currentRoute().view === 'login') location.hash = linkTo('cluster');
  } catch (failure) {
    error = failure;
  }
  busy = false;
  redraw();
}

/** A page cannot tell whether the browser has presented a certificate, so every page with TLS has this hint. */
export function certificateHint() {
  return location.protocol === 'https:'
    ? html`<p class="remark">A client certificate signs you in only if the member runs with <code>--console-cert-login</code>.</p>`
    : nothing;
}

export function loginView() {
  return html`<form class="card login stack" @submit=${onSubmit(signIn)}>
    <h1>Sign in</h1>
    ${connection.loginExpired
      ? html`<p class="notice warning" role="alert">Your login has expired. Sign in again to continue.</p>
        <p class="remark">A login is valid only at the member that took it, until that member restarts.</p>`
      : html`<p class="muted">${connection.state ? 'Keys, leases and actions need' : 'This console needs'} a user of this cluster.</p>`}
    <label class="field">User <input name="user" autocomplete="username" autocapitalize="none" required></label>
    <label class="field">Password <input name="password" type="password" autocomplete="current-password" required></label>
    ${errorNotice('Cannot sign in', error)}
    <button class="primary" aria-disabled=${busy}>Sign in</button>
    ${certificateHint()}
  </form>`;
}

/** @param {import('./api/types.js').ClusterState} state */
export function userMenu({ access }) {
  if (!access.authEnabled) return nothing;
  const user = access.user ? html`<span><span class="muted">User</span> <strong>${userText(access.user, 40)}</strong></span>` : nothing;
  return html`${user} ${readToken() ? html`<button class="small" @click=${signOut}>Sign out</button>` : html`<a href=${linkTo('login')}>Sign in</a>`}`;
}
