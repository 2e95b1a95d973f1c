// Downloads a backup through the API's Snapshot call.
import { html } from '../../shared/html.js';
import { fromBase64 } from '../api/bytes.js';
import { stream } from '../api/client.js';
import { describeError } from '../ui/components.js';
import { confirmAction } from '../ui/dialog.js';
import { formatBytes } from '../ui/format.js';

/** The browser holds the whole file until it is saved. */
const BACKUP_BYTES_MAX = 1 << 30;

/** The page hands the file to the browser in parts of this size, which the browser may move to disk. */
const PART_BYTES = 4 << 20;

/** How long the browser has to start saving the file. */
const SAVE_MILLIS = 60_000;

/** @param {import('../api/types.js').ClusterState} state */
export function downloadBackup({ clusterId }) {
  confirmAction({
    title: 'Download a backup?',
    body: html`<p>The file contains all keys, their history, and the users with their password hashes. It is not encrypted.</p>
      <p class="muted">The console downloads up to 1 GiB. For more, use <code>jangada snapshot save</code>.</p>
      <label class="check"><input type="checkbox" name="local"> Accept this member's own state, which may lack acknowledged writes</label>`,
    label: 'Download',
    cancellable: true,
    run: async ({ field, signal, showProgress }) => {
      const file = await receive(field('local') !== '', signal, showProgress).catch((error) => {
        throw new Error(`no file was saved: ${describeError(error)}`);
      });
      const name = `jangada-${clusterId}-${new Date().toISOString().replace(/[-:]|\.\d+/g, '')}.db`;
      save(file, name);
      return `Downloaded ${name} (${formatBytes(file.size)}).`;
    },
  });
}

/**
 * @param {boolean} local whether the member may send a backup without a quorum
 * @param {AbortSignal} signal
 * @param {(text: string) => void} showProgress
 */
async function receive(local, signal, showProgress) {
  const parts = [];
  let chunks = [];
  let receivedBytes = 0;
  let remainingBytes = Infinity;
  for await (const response of stream('maintenance/snapshot', {}, signal, { 'jangada-backup-local': String(local) })) {
    const chunk = fromBase64(response.blob);
    chunks.push(chunk);
    receivedBytes += chunk.length;
    remainingBytes = Number(response.remaining_bytes ?? 0);
    const total = formatBytes(receivedBytes + remainingBytes);
    if (receivedBytes + remainingBytes > BACKUP_BYTES_MAX) throw new Error(`the backup has ${total}; use jangada snapshot save`);
    if (receivedBytes >= (parts.length + 1) * PART_BYTES) {
      parts.push(new Blob(chunks));
      chunks = [];
      showProgress(`${formatBytes(receivedBytes)} of ${total}`);
    }
  }
  if (remainingBytes > 0) throw new Error('the download ended early');
  return new Blob([...parts, ...chunks], { type: 'application/octet-stream' });
}

/**
 * @param {Blob} file
 * @param {string} name
 */
function save(file, name) {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(file);
  link.download = name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), SAVE_MILLIS);
}
