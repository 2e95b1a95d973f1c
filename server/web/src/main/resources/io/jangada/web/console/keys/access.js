// What the user may read and change, so that the page offers nothing else. The member still checks every call.
import { keyFromText } from '../api/bytes.js';
import { selfOf } from '../cluster/health.js';
import { standbyOf } from '../cluster/standby.js';
import { readableScopes, spanOf } from './scope.js';

/** @typedef {import('../api/types.js').Access} Access */
/** @typedef {{start: string, end: string}} Interval with one character for each byte, and without its end */

/** A member sends no more ranges, so a list of this length may lack some. */
const RANGES_MAX = 100;

/** It sorts after every key. */
const UNBOUNDED = '\u0100';

/**
 * @param {string} key base64
 * @param {string} end base64, and empty for a single key
 * @returns {Interval}
 */
function intervalOf(key, end) {
  const start = atob(key);
  if (!end) return { start, end: `${start}\0` };
  return { start, end: atob(end) === '\0' ? UNBOUNDED : atob(end) };
}

/** @param {import('./scope.js').Scope} scope */
function intervalOfScope(scope) {
  const { key, range_end: end } = spanOf(scope);
  return intervalOf(key, end);
}

/**
 * Whether the ranges together contain the interval.
 * @param {Access['readable']} ranges
 * @param {Interval} wanted
 */
function covers(ranges, wanted) {
  const intervals = ranges.map(({ key, end }) => intervalOf(key, end)).sort((a, b) => Number(a.start > b.start) - Number(a.start < b.start));
  let reached = wanted.start;
  for (const { start, end } of intervals) {
    if (start <= reached && end > reached) reached = end;
  }
  return reached >= wanted.end;
}

/**
 * Returns the readable ranges in a scope that the user may read only in part; otherwise none.
 * @param {Access} access
 * @param {import('./scope.js').Scope} scope
 */
export function readableParts(access, scope) {
  const whole = intervalOfScope(scope);
  if (access.unrestricted || covers(access.readable, whole)) return [];
  return readableScopes(access).filter((part) => {
    const { start, end } = intervalOfScope(part);
    return start < whole.end && end > whole.start;
  });
}

/**
 * @param {import('../api/types.js').ClusterState} state
 * @param {string} [key] in the notation of keyToText; without it, any key
 * @returns {string} why the user cannot change the key here, or an empty string
 */
export function whyReadOnly(state, key) {
  const { unrestricted, writable } = state.access;
  const standby = standbyOf(state);
  if (standby) return `Read-only: this cluster is ${standby.state === 'fenced' ? 'fenced' : 'a standby'}`;
  if (selfOf(state).learner) return 'Read-only: this member is a learner';
  if (unrestricted || writable.length >= RANGES_MAX) return '';
  const permitted = key === undefined ? writable.length > 0 : covers(writable, intervalOf(keyFromText(key), ''));
  return permitted ? '' : 'Read-only: you have no write permission';
}
