// Reads and shows the time that a lease has left.
import { html } from '../../shared/html.js';
import { call } from '../api/client.js';
import { formatDuration } from '../ui/format.js';

/** @typedef {{id: string, grantedSeconds: number, remainingSeconds: number, readAtMillis: number, keys: string[]}} Lease */

const REFRESH_MILLIS = 5000;

/** Returns a version for a Resource, which changes every five seconds. */
export function refreshPeriod() {
  return String(Math.floor(performance.now() / REFRESH_MILLIS));
}

/**
 * @param {string} id decimal
 * @param {boolean} withKeys
 * @param {AbortSignal} signal
 * @returns {Promise<Lease>} with a negative time if the lease does not exist
 */
export async function readLease(id, withKeys, signal) {
  const response = await call('lease/timetolive', { ID: id, keys: withKeys }, signal);
  return {
    id,
    grantedSeconds: Number(response.grantedTTL ?? 0),
    remainingSeconds: Number(response.TTL ?? 0),
    readAtMillis: performance.now(),
    keys: response.keys ?? [],
  };
}

/** @param {Lease} lease */
export function timeLeft(lease) {
  if (lease.remainingSeconds < 0) return html`<span class="badge">Ended</span>`;
  const seconds = Math.max(0, lease.remainingSeconds - Math.floor((performance.now() - lease.readAtMillis) / 1000));
  return html`<span class="time-left"><progress aria-hidden="true" max=${lease.grantedSeconds} value=${seconds}></progress>${formatDuration(seconds)}</span>`;
}
