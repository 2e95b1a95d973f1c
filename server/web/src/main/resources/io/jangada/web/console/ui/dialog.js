// Asks the user to confirm an action, and runs it.
import { html, nothing, render } from '../../shared/html.js';
import { hasUnknownOutcome } from '../api/client.js';
import { describeError, errorNotice, onSubmit } from './components.js';
import { showToast } from './toast.js';

/**
 * @typedef {object} ActionContext
 * @property {(name: string) => string} field returns the value of an input in the dialog's body
 * @property {AbortSignal} signal aborted when the dialog is closed
 * @property {(text: string) => void} showProgress
 */

/**
 * @typedef {object} Action
 * @property {string} title
 * @property {unknown} body a template that says what will happen
 * @property {string} [label] of the confirming button; without it, the dialog only informs
 * @property {boolean} [destructive]
 * @property {boolean} [cancellable] whether closing the dialog stops the running action
 * @property {(context: ActionContext) => Promise<string>} [run] returns the message of its success
 */

/** @param {unknown} error */
function describeFailure(error) {
  return hasUnknownOutcome(error) ? 'Not confirmed, but it may still take effect' : 'Failed';
}

export function closeDialogs() {
  for (const dialog of document.querySelectorAll('dialog')) dialog.close();
}

/** @param {Action} action */
export function confirmAction({ title, body, label, destructive, cancellable, run }) {
  const dialog = document.createElement('dialog');
  const closed = new AbortController();
  let progress = '';
  /** @type {unknown} */
  let error;

  /** @param {string} text */
  function showProgress(text) {
    progress = text;
    draw();
  }

  /** @param {(name: string) => string} field */
  async function submit(field) {
    if (progress || !run) return;
    error = undefined;
    showProgress('Working…');
    try {
      showToast(await run({ field, signal: closed.signal, showProgress }));
      dialog.close();
    } catch (failure) {
      error = failure;
      showProgress('');
      if (!dialog.open && !cancellable) showToast(`${label} – ${describeFailure(error)}: ${describeError(error)}`, 'danger');
    }
  }

  function draw() {
    render(html`<form class="stack" @submit=${onSubmit(submit)}>
      <h2 id="dialog-title" class="user-text">${title}</h2>
      ${body}
      ${errorNotice(describeFailure(error), error)}
      <div class="toolbar end">
        <span class="muted grow" aria-live="polite">${progress}</span>
        <button type="button" autofocus @click=${() => dialog.close()}>${label && (!progress || cancellable) ? 'Cancel' : 'Close'}</button>
        ${label ? html`<button class=${destructive ? 'danger' : 'primary'} aria-disabled=${progress !== ''}>${label}</button>` : nothing}
      </div>
    </form>`, dialog);
  }

  dialog.setAttribute('aria-labelledby', 'dialog-title');
  dialog.addEventListener('close', () => {
    closed.abort();
    dialog.remove();
  });
  draw();
  document.body.append(dialog);
  dialog.showModal();
}
