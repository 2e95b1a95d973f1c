// Creates and edits a key with compare-and-swap. A draft lasts until it is saved or discarded, also across a new login of its user.
import { html, live, nothing } from '../../shared/html.js';
import { fromBase64, keyFromText, toBase64 } from '../api/bytes.js';
import { hasUnknownOutcome } from '../api/client.js';
import { compareAndSwap } from '../api/kv.js';
import { pollNow } from '../poller.js';
import { tab } from '../session.js';
import { errorNotice, onSubmit } from '../ui/components.js';
import { formatInteger } from '../ui/format.js';
import { redraw, redrawAndFocus } from '../ui/redraw.js';
import { showToast } from '../ui/toast.js';
import { asText, FORMATS, formatsFor, fromEditable, indentJson, toEditable } from './formats.js';
import { formatButtons, valueView } from './value.js';

/** @typedef {import('../api/types.js').KeyValue} KeyValue */

/**
 * @typedef {object} Draft
 * @property {string} key in the notation of keyToText
 * @property {KeyValue | null} base the version that was edited; null for a key that does not exist
 * @property {import('./formats.js').Format} format
 * @property {string} text
 * @property {string} lineBreak
 * @property {{current: KeyValue | null}} [conflict] what the last attempt found in the place of the base
 * @property {unknown} [error]
 * @property {boolean} [saving]
 */

/** A larger value would make the text area unresponsive. */
export const EDITABLE_BYTES_MAX = 2 << 20;

/** The name of the draft whose key is still to be chosen. No key is empty. */
export const NEW_KEY = '';

/** @type {Map<string, Draft>} */
const drafts = new Map();

addEventListener('beforeunload', (event) => {
  if (drafts.size > 0 && !tab.resetting) event.preventDefault();
});

/** @param {string} name a key, or NEW_KEY */
export function hasDraft(name) {
  return drafts.has(name);
}

/**
 * @param {string} name a key, or NEW_KEY
 * @param {KeyValue | null} base
 * @param {string} [key] the suggestion for a new key
 */
export function startDraft(name, base, key = name) {
  const bytes = fromBase64(base?.value);
  const [format] = formatsFor(bytes);
  if (!drafts.has(name)) drafts.set(name, { key, base, format, text: toEditable(bytes, format), lineBreak: asText(bytes)?.lineBreak ?? '\n' });
  redrawAndFocus(name === NEW_KEY ? 'draft-key' : 'draft-value');
}

/** @param {string} name */
function dropDraft(name) {
  drafts.delete(name);
  redrawAndFocus('key-detail');
}

/**
 * @param {Draft} draft
 * @param {import('./formats.js').Format} format
 */
function changeFormat(draft, format) {
  try {
    const bytes = fromEditable(draft.text, draft.format === 'JSON' ? 'Text' : draft.format, draft.lineBreak);
    Object.assign(draft, { text: toEditable(bytes, format), format, lineBreak: asText(bytes)?.lineBreak ?? draft.lineBreak, error: undefined });
  } catch (error) {
    draft.error = error;
  }
  redraw();
}

/** @param {Draft} draft */
function indent(draft) {
  try {
    fromEditable(draft.text, 'JSON', draft.lineBreak);
    draft.text = indentJson(draft.text);
  } catch (error) {
    draft.error = error;
  }
  redraw();
}

/**
 * @param {string} name
 * @param {Draft} draft
 * @param {KeyValue | null} expected
 * @param {(key: string) => void} onSaved
 */
async function save(name, draft, expected, onSaved) {
  if (draft.saving) return;
  draft.saving = true;
  draft.error = undefined;
  redraw();
  try {
    const value = toBase64(fromEditable(draft.text, draft.format, draft.lineBreak));
    const { succeeded, revision, current } = await compareAndSwap(keyFromText(draft.key), expected, value);
    if (succeeded) {
      onSaved(draft.key);
      dropDraft(name);
      showToast(`Saved at revision ${formatInteger(revision)}.`);
    } else {
      draft.conflict = { current };
    }
  } catch (error) {
    draft.error = error;
  }
  draft.saving = false;
  redraw();
  pollNow();
}

/**
 * @param {Draft} draft
 * @param {KeyValue | null} current
 * @param {() => void} overwrite
 */
function conflictNotice(draft, current, overwrite) {
  let text = 'The key was deleted while you edited it.';
  if (current) text = draft.base ? `The key was changed at revision ${formatInteger(current.mod_revision)} while you edited it.` : 'This key already exists.';
  return html`<div class="conflict stack tight">
    <p role="alert"><strong>Not saved.</strong> ${text} Your text is still above${current ? ', and this is the stored value:' : '.'}</p>
    ${current ? valueView(current, 'Current value') : nothing}
    ${!current && draft.base?.lease ? html`<p>The deleted key had a lease. If you create it again, the new key has no lease and does not expire.</p>` : nothing}
    <div><button type="button" class="danger" @click=${overwrite}>${current ? 'Overwrite with my value' : 'Create it again'}</button></div>
  </div>`;
}

/**
 * @param {string} name a key, or NEW_KEY
 * @param {(key: string) => void} onSaved
 */
export function editor(name, onSaved) {
  const draft = drafts.get(name);
  if (!draft) return nothing;
  /** @param {InputEvent} event */
  const typed = (event) => /** @type {HTMLInputElement} */ (event.target).value;
  /** @param {InputEvent} event */
  const rename = (event) => {
    Object.assign(draft, { key: typed(event), conflict: undefined });
    redraw();
  };
  const { conflict } = draft;
  return html`<form class="stack" @submit=${onSubmit(() => save(name, draft, draft.base, onSaved))}>
    ${name === NEW_KEY ? html`<label class="field">Key
      <input id="draft-key" class="mono" required autocomplete="off" spellcheck="false" ?readonly=${draft.saving}
        .value=${live(draft.key)} @input=${rename}></label>` : nothing}
    <div class="stack tight">
      <div class="toolbar spread">
        ${formatButtons(draft.format, FORMATS, (format) => changeFormat(draft, format))}
        ${draft.format === 'JSON' ? html`<button type="button" class="small" @click=${() => indent(draft)}>Indent</button>` : nothing}
      </div>
      <textarea id="draft-value" class="mono" aria-label="New value" rows="9" spellcheck="false" ?readonly=${draft.saving}
        .value=${live(draft.text)} @input=${(/** @type {InputEvent} */ event) => (draft.text = typed(event))}></textarea>
    </div>
    ${conflict ? conflictNotice(draft, conflict.current, () => save(name, draft, conflict.current, onSaved)) : nothing}
    ${errorNotice(hasUnknownOutcome(draft.error) ? 'Not confirmed, but it may have been saved' : 'Not saved', draft.error)}
    <div class="toolbar">
      <button class="primary" aria-disabled=${draft.saving === true}>Save</button>
      <button type="button" @click=${() => dropDraft(name)}>Discard</button>
      <span class="remark">${draft.base ? `Saves only if the key is still at revision ${formatInteger(draft.base.mod_revision)}.` : 'Saves only if the key does not exist.'}</span>
    </div>
  </form>`;
}
