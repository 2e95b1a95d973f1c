// Whose tab this is. All that the page holds belongs to one user, and goes when that user signs out or another signs in.
import { signOutAtMember } from './api/client.js';
import { readToken, storeToken } from './api/token.js';
import { redraw, setRenderer } from './ui/redraw.js';

const OWNER = 'jangada-owner';
const PENDING_SIGN_OUT = 'jangada-sign-out';
const SIGN_OUT_ATTEMPTS_MAX = 150;
const RETRY_MILLIS = 2000;

export const tab = {
  /** Whether the page is about to be replaced by an empty one. */
  resetting: false,
  signOutUnconfirmed: false,
};

/** @returns {{user: string, id: number} | null} the ID marks that user's entries in the tab's history */
function readOwner() {
  return JSON.parse(sessionStorage.getItem(OWNER) ?? 'null');
}

let ownerId = readOwner()?.id;

/** Marks the current entry of the history as the owner's, or empties it if it was an earlier user's. */
export function claimHistoryEntry() {
  const entryOwnerId = history.state?.ownerId;
  if (entryOwnerId !== ownerId) history.replaceState({ ownerId }, '', entryOwnerId === undefined ? location.href : location.pathname);
}

function blankPage() {
  tab.resetting = true;
  setRenderer(() => {});
  document.body.replaceChildren();
  history.replaceState(null, '', location.pathname);
}

/**
 * Notes who is signed in. If it was another user before, this loads the page anew, which drops all that it holds.
 * @param {string} user empty for none
 */
export function observeUser(user) {
  const owner = readOwner();
  if (tab.resetting || !user || user === owner?.user) return;
  ownerId = Math.random();
  sessionStorage.setItem(OWNER, JSON.stringify({ user, id: ownerId }));
  if (owner) {
    blankPage();
    location.reload();
  } else {
    claimHistoryEntry();
  }
}

/** The tab keeps only the session's name, without its secret, and only until the member has confirmed its end. */
export async function signOut() {
  const token = readToken() ?? '';
  storeToken(null);
  sessionStorage.removeItem(OWNER);
  if (token.startsWith('console:')) sessionStorage.setItem(PENDING_SIGN_OUT, token.slice(0, token.lastIndexOf(':')));
  blankPage();
  await trySignOut();
  location.reload();
}

/** Returns whether no sign-out is pending any more. */
async function trySignOut() {
  const name = sessionStorage.getItem(PENDING_SIGN_OUT);
  if (name && !(await signOutAtMember(name))) return false;
  if (name === sessionStorage.getItem(PENDING_SIGN_OUT)) sessionStorage.removeItem(PENDING_SIGN_OUT);
  return true;
}

/** Repeats a sign-out that has not reached its member. */
export async function finishSignOut() {
  for (let attempt = 0; attempt < SIGN_OUT_ATTEMPTS_MAX; attempt++) {
    tab.signOutUnconfirmed = !(await trySignOut());
    redraw();
    if (!tab.signOutUnconfirmed) return;
    await new Promise((resolve) => { setTimeout(resolve, RETRY_MILLIS); });
  }
  sessionStorage.removeItem(PENDING_SIGN_OUT);
}

// The browser's Back button can revive an earlier page of this tab, with all that it held.
addEventListener('pageshow', (event) => {
  if (event.persisted && ownerId !== readOwner()?.id) {
    blankPage();
    location.reload();
  }
});
