// Writes an earlier version of a key again.
import { html, nothing } from '../../shared/html.js';
import { keyToText } from '../api/bytes.js';
import { ApiError, call, Code, hasCode } from '../api/client.js';
import { compareAndSwap, getKey } from '../api/kv.js';
import { pollNow } from '../poller.js';
import { userText } from '../ui/components.js';
import { confirmAction } from '../ui/dialog.js';
import { formatInteger, formatLeaseId } from '../ui/format.js';
import { preview } from './value.js';

/** @typedef {import('../api/types.js').KeyValue} KeyValue */

/**
 * The page may still hold a version that the store has discarded. A compaction keeps the one that was current at its revision.
 * @param {KeyValue} version
 * @param {AbortSignal} signal
 */
async function isCompacted({ key, mod_revision: revision }, signal) {
  const { compactRevision } = (await call('state', {}, signal)).store;
  if (BigInt(revision) >= BigInt(compactRevision)) return false;
  try {
    return (await getKey(key, { revision: compactRevision, keys_only: true }, signal))?.mod_revision !== revision;
  } catch (error) {
    if (hasCode(error, Code.OUT_OF_RANGE)) throw new Error('the history is being compacted, so nothing was written; try again', { cause: error });
    throw error;
  }
}

/**
 * @param {KeyValue} version
 * @param {KeyValue | null} current
 * @param {string} lease '0' for none
 */
async function write(version, current, lease) {
  try {
    return await compareAndSwap(version.key, current, version.value ?? '', lease);
  } catch (error) {
    if (!(error instanceof ApiError) || error.message !== 'requested lease not found') throw error;
    throw new Error(`the lease ${formatLeaseId(lease)} has expired or was revoked, so nothing was written; you can restore the value without it`, { cause: error });
  } finally {
    pollNow();
  }
}

/**
 * @param {KeyValue} version
 * @param {KeyValue | null} current the version that the user sees; null if the key does not exist
 */
export function restoreVersion(version, current) {
  const revision = formatInteger(version.mod_revision);
  confirmAction({
    title: `Restore the version of revision ${revision}?`,
    body: html`<p class="mono">${userText(keyToText(version.key))}</p>
      <p class="mono muted">${userText(preview(version))}</p>
      <p>This value is written as a new version, which watchers see, and only if the key
        ${current ? `is still at revision ${formatInteger(current.mod_revision)}` : 'still does not exist'}.</p>
      ${version.lease ? html`<p>The key gets that version's lease <span class="mono">${formatLeaseId(version.lease)}</span>.</p>
        <label class="check"><input type="checkbox" name="detach"> Restore without a lease</label>` : nothing}
      ${!version.lease && current?.lease ? html`<p class="notice warning">That version had no lease, so the key no longer expires.</p>` : nothing}`,
    label: 'Restore',
    run: async ({ field, signal }) => {
      if (await isCompacted(version, signal)) throw new Error(`revision ${revision} has been compacted, so nothing was written`);
      const written = await write(version, current, field('detach') ? '0' : (version.lease ?? '0'));
      if (!written.succeeded) throw new Error('the key has changed since you opened this dialog, so nothing was written');
      return `Restored at revision ${formatInteger(written.revision)}.`;
    },
  });
}
