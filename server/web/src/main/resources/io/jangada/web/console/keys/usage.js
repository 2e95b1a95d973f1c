// The largest entries of the current scope. Measuring scans them, so it starts only on request.
import { html, nothing } from '../../shared/html.js';
import { keyToText } from '../api/bytes.js';
import { call } from '../api/client.js';
import { errorNotice, userText } from '../ui/components.js';
import { formatBytes, formatInteger } from '../ui/format.js';
import { redraw } from '../ui/redraw.js';
import { levelOf, prefixScope, scopeLink } from './scope.js';

/** @typedef {{name: string, folder: boolean, keys: number, live: number, history: number}} Usage */
/** @typedef {{request: AbortController, bytes: number, revision: string, largest?: Usage[], error?: unknown}} Scan */

const ENTRIES_MAX = 20;

/** @type {Scan | undefined} */
let scan;
let shownLevel = '';

const isRunning = () => scan !== undefined && !scan.largest && !scan.error;

function discard() {
  scan?.request.abort();
  scan = undefined;
}

function stop() {
  if (!isRunning()) return;
  discard();
  redraw();
}

addEventListener('hashchange', stop);
document.addEventListener('visibilitychange', stop);

/**
 * @param {object} level
 * @param {Scan} progress
 */
async function findLargest(level, progress) {
  /** @type {Usage[]} */
  let largest = [];
  /** @type {Usage | undefined} the last entry, which the next step may continue */
  let open;
  let position = {};
  for (;;) {
    redraw();
    const step = await call('keys/usage', { ...level, ...position }, progress.request.signal);
    for (const { name, folder = false, keys = 0, live_bytes: live = 0, history_bytes: history = 0 } of step.entries ?? []) {
      if (!open || open.name !== name) {
        if (open) largest.push(open);
        open = { name, folder, keys: 0, live: 0, history: 0 };
      }
      open.keys += Number(keys);
      open.live += Number(live);
      open.history += Number(history);
      progress.bytes += Number(live) + Number(history);
    }
    if (open && !step.next) largest.push(open);
    largest = largest.sort((a, b) => b.live + b.history - a.live - a.history).slice(0, ENTRIES_MAX);
    progress.revision = step.revision;
    if (!step.next) return largest;
    position = { revision: step.revision, start: step.next, start_revision: step.next_revision };
  }
}

/** @param {object} level */
function measure(level) {
  /** @type {Scan} */
  const started = (scan = { request: new AbortController(), bytes: 0, revision: '0' });
  findLargest(level, started).then((largest) => (started.largest = largest), (error) => (started.error = error)).finally(redraw);
}

/**
 * @param {Usage} entry
 * @param {import('./scope.js').Scope} scope
 */
function row(entry, scope) {
  const name = keyToText(entry.name);
  return html`<tr>
    <td><a class=${entry.folder ? 'entry folder' : 'entry'} href=${entry.folder ? scopeLink(prefixScope(name)) : scopeLink(scope, name)}>${userText(name)}</a></td>
    <td class="numeric">${formatInteger(entry.keys)}</td>
    <td class="numeric">${formatBytes(entry.live)}</td>
    <td class="numeric">${formatBytes(entry.history)}</td>
  </tr>`;
}

function summary() {
  if (!scan || scan.error) return 'Find the largest entries here.';
  return `${formatBytes(scan.bytes)} ${scan.largest ? `in total at revision ${formatInteger(scan.revision)}` : 'so far…'}`;
}

/**
 * @param {import('../api/types.js').Access} access
 * @param {import('./scope.js').Scope} scope
 * @param {boolean} folders
 */
export function spaceUsed(access, scope, folders) {
  const level = levelOf(scope, folders);
  const identity = JSON.stringify([access, level]);
  if (identity !== shownLevel) discard();
  shownLevel = identity;
  return html`<section class="stack" aria-label="Space used">
    <div class="toolbar spread">
      <span class="remark">${summary()}</span>
      <button @click=${() => (isRunning() ? stop() : measure(level))}>${isRunning() ? 'Stop' : 'Measure'}</button>
    </div>
    ${errorNotice('Cannot measure the keys', scan?.error)}
    ${scan?.largest?.length ? html`<div class="scroll key-rows"><table>
      <thead><tr><th class="grow-column">Largest</th><th class="numeric">Keys</th><th class="numeric">Live</th><th class="numeric">History</th></tr></thead>
      <tbody>${scan.largest.map((entry) => row(entry, scope))}</tbody>
    </table></div>` : nothing}
  </section>`;
}
