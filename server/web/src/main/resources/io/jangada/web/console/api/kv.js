// Reads, writes and watches keys. Reads are serializable, so a member that has caught up serves them without a quorum.
import { ApiError, call, Code, stream } from './client.js';

/** @typedef {import('./types.js').KeyValue} KeyValue */

/**
 * @param {string} key base64
 * @param {{revision?: string, keys_only?: boolean}} options
 * @param {AbortSignal} signal
 * @returns {Promise<KeyValue | null>} null if the key does not exist
 */
export async function getKey(key, options, signal) {
  const response = await call('kv/range', { key, serializable: true, ...options }, signal);
  return response.kvs?.[0] ?? null;
}

/**
 * Writes or deletes a key, unless it has changed.
 * @param {string} key base64
 * @param {KeyValue | null} expected the version that the user saw; null if the key must not exist
 * @param {string | null} value base64; null to delete the key
 * @param {string} [lease] decimal, and '0' for none; without it, a key that exists keeps its lease
 * @returns {Promise<{succeeded: boolean, revision: string, current: KeyValue | null}>} current is the version that made it fail
 */
export async function compareAndSwap(key, expected, value, lease) {
  const response = await call('kv/txn', {
    compare: [{ key, target: 'MOD', result: 'EQUAL', mod_revision: expected?.mod_revision ?? '0' }],
    success: [value === null ? { request_delete_range: { key } } : { request_put: { key, value, lease, ignore_lease: lease === undefined && expected !== null } }],
    failure: [{ request_range: { key } }],
  });
  return { succeeded: response.succeeded === true, revision: response.header.revision, current: response.responses[0].response_range?.kvs?.[0] ?? null };
}

/**
 * Yields the changes from a revision on, in batches. The first batch is empty, and confirms the watch.
 * @param {import('./types.js').Span} span
 * @param {string} startRevision
 * @param {AbortSignal} signal
 * @returns {AsyncGenerator<{events: import('./types.js').WatchEvent[], fragment: boolean}>} after a fragment, its revision continues
 */
export async function* watch(span, startRevision, signal) {
  for await (const response of stream('watch', { create_request: { ...span, start_revision: startRevision, fragment: true } }, signal)) {
    if (response.compact_revision) throw new ApiError('required revision has been compacted', Code.OUT_OF_RANGE);
    if (response.canceled) throw new ApiError((response.cancel_reason ?? 'the member cancelled the watch').replace(/^rpc error: .* desc = /, ''));
    yield { events: response.events ?? [], fragment: response.fragment === true };
  }
}
