// The live changes in the current scope, from a watch that runs only while they are visible.
import { html, nothing, repeat } from '../../shared/html.js';
import { keyToText } from '../api/bytes.js';
import { Code, hasCode } from '../api/client.js';
import { watch } from '../api/kv.js';
import { badge, errorNotice, placeholder, userText } from '../ui/components.js';
import { formatInteger } from '../ui/format.js';
import { redraw } from '../ui/redraw.js';
import { scopeLink, spanOf } from './scope.js';
import { preview } from './value.js';

/** @typedef {import('./scope.js').Scope} Scope */

const CHANGES_MAX = 100;
const REDRAW_MILLIS = 200;
const RETRY_MILLIS = 2000;

/** The watch pauses when it receives more in a second, so that a busy range loads neither the member nor the browser. */
const CHARACTERS_PER_SECOND_MAX = 4 << 20;
const EVENT_OVERHEAD_CHARACTERS = 512;

/** After a longer interruption, the watch continues at the current revision. */
const REPLAYED_REVISIONS_MAX = 1000n;

/** @type {{revision: string, key: string, deleted: boolean, preview: string}[]} the newest first */
let changes = [];
let shownScope = '';
let nextRevision = 0n;
let remark = '';
let paused = false;
let watching = false;
let retryAt = 0;
let redrawTimer = 0;
/** @type {unknown} */
let error;
/** @type {AbortController | undefined} */
let request;

/** Ends the watch. It continues when the changes are drawn again. */
export function suspendChanges() {
  request?.abort();
  request = undefined;
  watching = false;
}

/** @param {import('../api/types.js').WatchEvent[]} events */
function add(events) {
  const added = events.slice(-CHANGES_MAX).reverse().map(({ type, kv }) => (
    { revision: kv.mod_revision, key: keyToText(kv.key), deleted: type === 'DELETE', preview: preview(kv) }));
  changes = [...added, ...changes].slice(0, CHANGES_MAX);
  redrawTimer ||= setTimeout(() => {
    redrawTimer = 0;
    redraw();
  }, REDRAW_MILLIS);
}

/** @param {Scope} scope */
async function follow(scope) {
  const { signal } = (request = new AbortController());
  let second = { startMillis: 0, characters: 0 };
  changes = changes.filter((change) => BigInt(change.revision) < nextRevision);
  try {
    for await (const { events, fragment } of watch(spanOf(scope), String(nextRevision), signal)) {
      if (signal.aborted) return;
      watching = true;
      error = undefined;
      add(events);
      const last = events.at(-1);
      if (last) nextRevision = BigInt(last.kv.mod_revision) + (fragment ? 0n : 1n);
      if (performance.now() - second.startMillis > 1000) second = { startMillis: performance.now(), characters: 0 };
      for (const { kv } of events) second.characters += kv.key.length + (kv.value?.length ?? 0) + EVENT_OVERHEAD_CHARACTERS;
      if (second.characters > CHARACTERS_PER_SECOND_MAX) {
        paused = true;
        nextRevision = 0n;
        remark = 'Paused, because the keys change faster than the console follows. Choose a longer prefix.';
        break;
      }
    }
  } catch (failure) {
    if (!signal.aborted) error = failure;
  }
  if (signal.aborted) return;
  suspendChanges();
  retryAt = performance.now() + RETRY_MILLIS;
  redraw();
}

/**
 * @param {import('../api/types.js').ClusterState} state
 * @param {Scope} scope
 */
function update({ access, store }, scope) {
  const identity = JSON.stringify([access, scope]);
  const afterCurrent = BigInt(store.revision) + 1n;
  if (identity !== shownScope) {
    suspendChanges();
    [shownScope, changes, nextRevision, remark, retryAt, error] = [identity, [], afterCurrent, '', 0, undefined];
  }
  const refused = error && ![Code.UNAVAILABLE, Code.OUT_OF_RANGE, Code.RESOURCE_EXHAUSTED].some((code) => hasCode(error, code));
  if (request || paused || refused || document.hidden || performance.now() < retryAt) return;
  if (nextRevision === 0n || nextRevision < BigInt(store.compactRevision) || afterCurrent - nextRevision > REPLAYED_REVISIONS_MAX) {
    remark = `Changes before revision ${formatInteger(afterCurrent)} may be missing.`;
    nextRevision = afterCurrent;
  }
  follow(scope);
}

function togglePause() {
  paused = !paused;
  suspendChanges();
  redraw();
}

/**
 * @param {import('../api/types.js').ClusterState} state
 * @param {Scope} scope
 */
export function liveChanges(state, scope) {
  update(state, scope);
  const rows = repeat(changes, (change) => `${change.revision} ${change.key}`, (change) => html`<li>
    <span class="muted number">${formatInteger(change.revision)}</span>
    <span class="badge ${change.deleted ? 'danger' : 'accent'}">${change.deleted ? 'Delete' : 'Put'}</span>
    <a class="mono" href=${scopeLink(scope, change.key)}>${userText(change.key, 120)}</a>
    <span class="mono muted one-line">${userText(change.preview)}</span>
  </li>`);
  return html`<section class="card stack tight" aria-label="Live changes">
    <div class="toolbar">
      <h2>Live changes</h2>
      <span class="grow">${watching ? badge('good', 'Watching') : badge('neutral', paused ? 'Paused' : 'Not watching')}</span>
      <button class="small" @click=${togglePause}>${paused ? 'Resume' : 'Pause'}</button>
    </div>
    ${errorNotice('Cannot watch the keys', error)}
    ${remark ? html`<p class="remark">${remark}</p>` : nothing}
    ${changes.length > 0 ? html`<ol class="changes">${rows}</ol>` : placeholder(`The last ${CHANGES_MAX} changes in this range appear here.`)}
  </section>`;
}
