// The login token. Session storage keeps it from other tabs and origins, and the browser never sends it by itself.
const NAME = 'jangada-token';

/** @returns {string | null} */
export function readToken() {
  return sessionStorage.getItem(NAME);
}

/** @param {string | null} token null to sign out */
export function storeToken(token) {
  if (token === null) sessionStorage.removeItem(NAME);
  else sessionStorage.setItem(NAME, token);
}
