// The range of keys that the user is browsing, and its form in the URL.
import { keyFromText, keyToText, prefixSpan } from '../api/bytes.js';
import { linkTo } from '../ui/route.js';

/**
 * A prefix, or a range from start to end for a permission that is not a prefix. All are in the notation of keyToText.
 * @typedef {{prefix: string, start: string, end: string}} Scope
 */

/**
 * @param {string} prefix
 * @returns {Scope}
 */
export function prefixScope(prefix) {
  return { prefix, start: '', end: '' };
}

/**
 * Returns the ranges that a restricted user may read.
 * @param {import('../api/types.js').Access} access
 * @returns {Scope[]}
 */
export function readableScopes(access) {
  if (access.unrestricted) return [];
  return access.readable.map(({ key, end }) => {
    const start = keyToText(key) || '\\x00';
    if (start === '\\x00' && end === prefixSpan('').range_end) return prefixScope('');
    return end === prefixSpan(key).range_end ? prefixScope(start) : { prefix: '', start, end: end ? keyToText(end) : `${start}\\x00` };
  });
}

/**
 * Returns the scope in the URL. Without one, a user who may read only one range starts there.
 * @param {URLSearchParams} parameters
 * @param {import('../api/types.js').Access} access
 * @returns {Scope}
 */
export function currentScope(parameters, access) {
  const scope = { prefix: parameters.get('prefix') ?? '', start: parameters.get('start') ?? '', end: parameters.get('end') ?? '' };
  const [only = scope, ...others] = readableScopes(access);
  return scope.prefix || scope.end || others.length > 0 ? scope : only;
}

/** @param {Scope} scope */
export function spanOf({ prefix, start, end }) {
  return end ? { key: keyFromText(start), range_end: keyFromText(end) } : prefixSpan(keyFromText(prefix));
}

/**
 * Returns the request that lists or measures a scope.
 * @param {Scope} scope
 * @param {boolean} folders whether to group the keys of a prefix
 */
export function levelOf({ prefix, start, end }, folders) {
  if (end) return { start: keyFromText(start), end: keyFromText(end), serializable: true };
  return { prefix: keyFromText(prefix), delimiter: folders ? btoa('/') : '', start: '', serializable: true };
}

/** @param {Scope} scope */
export function describeScope({ prefix, start, end }) {
  if (!end) return prefix ? `${prefix}*` : 'all keys';
  if (end === `${start}\\x00`) return start;
  return end === '\\x00' ? `from ${start}` : `from ${start} up to ${end}`;
}

/**
 * @param {Scope} scope
 * @param {string} [key] the key to open, in the notation of keyToText
 */
export function scopeLink(scope, key = '') {
  return linkTo('keys', { ...scope, key });
}
