// The key that is open: its value or its editor, and its history.
import { html, nothing } from '../../shared/html.js';
import { keyFromText } from '../api/bytes.js';
import { compareAndSwap, getKey } from '../api/kv.js';
import { pollNow } from '../poller.js';
import { errorNotice, facts, placeholder, userText } from '../ui/components.js';
import { confirmAction } from '../ui/dialog.js';
import { formatInteger, formatLeaseId } from '../ui/format.js';
import { Resource } from '../ui/resource.js';
import { linkTo } from '../ui/route.js';
import { whyReadOnly } from './access.js';
import { EDITABLE_BYTES_MAX, editor, hasDraft, startDraft } from './editor.js';
import { KeyHistory } from './history.js';
import { valueBytes, valueView } from './value.js';

/** @typedef {import('../api/types.js').KeyValue} KeyValue */

/** @type {Resource<{pair: KeyValue | null, history: KeyHistory}>} */
const opened = new Resource();

/** @type {KeyHistory | undefined} */
let shownHistory;

/** Stops reading a history that the user no longer sees. */
export function suspendHistory() {
  shownHistory?.stop();
}

/**
 * Reads the value only if the key has changed, because this runs after every write to the store.
 * @param {string} key base64
 * @param {AbortSignal} signal
 */
async function load(key, signal) {
  const known = opened.value;
  if (known && (await getKey(key, { keys_only: true }, signal))?.mod_revision === known.pair?.mod_revision) return known;
  const pair = await getKey(key, {}, signal);
  return { pair, history: known?.history.tryAppend(pair) ? known.history : new KeyHistory(key, pair) };
}

/**
 * @param {string} key
 * @param {KeyValue} pair
 */
function deleteKey(key, pair) {
  confirmAction({
    title: 'Delete this key?',
    body: html`<p class="mono">${userText(key)}</p><p>It is deleted only if it is still at revision ${formatInteger(pair.mod_revision)}.</p>`,
    label: 'Delete',
    destructive: true,
    run: async () => {
      const { succeeded, revision } = await compareAndSwap(pair.key, pair, null);
      pollNow();
      if (!succeeded) throw new Error('the key has changed since you opened this dialog, so it was not deleted');
      return `Deleted at revision ${formatInteger(revision)}.`;
    },
  });
}

/**
 * @param {string} key
 * @param {KeyValue | null} pair
 */
function buttons(key, pair) {
  if (!pair) return html`<button @click=${() => startDraft(key, null)}>Create</button>`;
  const tooLarge = valueBytes(pair) > EDITABLE_BYTES_MAX;
  return html`<button class="primary" ?disabled=${tooLarge} title=${tooLarge ? 'The console edits values of up to 2 MiB.' : nothing} @click=${() => startDraft(key, pair)}>Edit</button>
    <button class="danger" @click=${() => deleteKey(key, pair)}>Delete</button>`;
}

/** @param {KeyValue} pair */
function metadata(pair) {
  const lease = pair.lease && formatLeaseId(pair.lease);
  return facts([
    ['Version', formatInteger(pair.version ?? 0)],
    ['Modified', `revision ${formatInteger(pair.mod_revision)}`],
    ['Created', `revision ${formatInteger(pair.create_revision ?? 0)}`],
    ['Lease', lease ? html`<a class="mono" href=${linkTo('leases', { id: lease })}>${lease}</a>` : 'None'],
  ]);
}

/**
 * @param {import('../api/types.js').ClusterState} state
 * @param {string} key in the notation of keyToText
 */
export function keyDetail(state, key) {
  opened.update(JSON.stringify([state.access.user, key]), state.store.revision + JSON.stringify(state.access), (signal) => load(keyFromText(key), signal));
  const { pair, history } = opened.value ?? {};
  if (history !== shownHistory) shownHistory?.stop();
  shownHistory = history;
  const readOnly = whyReadOnly(state, key);
  let content;
  if (hasDraft(key)) content = editor(key, () => opened.invalidate());
  else if (pair) content = valueView(pair, 'Value');
  else content = opened.error ? nothing : placeholder(history ? 'This key does not exist.' : 'Loading…');
  return html`<div class="toolbar spread">
      <h2 class="key-name grow">${userText(key, 2000)}</h2>
      ${pair === undefined || hasDraft(key) ? nothing : readOnly ? html`<span class="remark">${readOnly}</span>` : buttons(key, pair)}
    </div>
    ${errorNotice('Cannot read the key', opened.error)}
    ${pair ? metadata(pair) : nothing}
    ${content}
    ${history?.draw(state.store.compactRevision, pair ?? null, !readOnly)}`;
}
