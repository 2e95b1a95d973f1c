// One page of the keys in the current scope.
import { html, live, nothing, repeat } from '../../shared/html.js';
import { keyToText } from '../api/bytes.js';
import { call } from '../api/client.js';
import { errorNotice, onSubmit, pager, placeholder, userText } from '../ui/components.js';
import { formatInteger } from '../ui/format.js';
import { redraw, redrawAndFocus } from '../ui/redraw.js';
import { Resource } from '../ui/resource.js';
import { readableParts } from './access.js';
import { describeScope, levelOf, prefixScope, readableScopes, scopeLink } from './scope.js';
import { spaceUsed } from './usage.js';

/** @typedef {import('./scope.js').Scope} Scope */

const PAGE_ENTRIES = 50;

/** @type {Resource<import('../api/types.js').KeyPage>} */
const page = new Resource();

/** @type {string[]} the first key of each page that the user has turned to */
let pageStarts = [];
let shownListing = '';
let foldersEnabled = true;

/**
 * @param {import('../api/types.js').ClusterState} state
 * @param {Scope} scope
 */
function load(state, scope) {
  const listing = JSON.stringify([state.access.user, scope, foldersEnabled]);
  if (listing !== shownListing) pageStarts = [];
  shownListing = listing;
  const level = levelOf(scope, foldersEnabled);
  const request = { ...level, start: pageStarts.at(-1) ?? level.start, limit: PAGE_ENTRIES };
  page.update(listing + request.start, state.store.revision + JSON.stringify(state.access), (signal) => call('keys/list', request, signal));
}

/** @param {number} step */
function turn(step) {
  if (step < 0) pageStarts.pop();
  else if (page.value?.next) pageStarts.push(page.value.next);
  redraw();
}

function toggleFolders() {
  foldersEnabled = !foldersEnabled;
  redraw();
}

/**
 * @param {string} prefix
 * @returns {string} the prefix up to its last slash
 */
function folderOf(prefix) {
  return prefix.slice(0, prefix.lastIndexOf('/') + 1);
}

/** @param {Scope} scope */
function breadcrumbs(scope) {
  const parts = scope.prefix.match(/[^/]*\/|[^/]+$/g) ?? [];
  const links = parts.map((part, index) => html`<a href=${scopeLink(prefixScope(parts.slice(0, index + 1).join('')))}>${userText(part, 40)}</a>`);
  return html`<nav id="location" class="breadcrumbs" aria-label="Location" tabindex="-1">
    ${scope.end ? userText(describeScope(scope)) : html`<a href=${scopeLink(prefixScope(''))}>All keys</a>${links}`}
  </nav>`;
}

/**
 * @param {import('../api/types.js').KeyEntry} entry
 * @param {Scope} scope
 * @param {string} selected
 */
function row(entry, scope, selected) {
  const key = keyToText(entry.name);
  const folder = folderOf(scope.prefix);
  const label = userText((key.startsWith(folder) && key.slice(folder.length)) || key);
  if (entry.folder) {
    // The link disappears with this page, so the focus moves to the breadcrumbs.
    return html`<tr><td><a class="entry folder" href=${scopeLink(prefixScope(key))} @click=${() => redrawAndFocus('location')}>${label}</a></td>
      <td class="numeric">${formatInteger(entry.keys)}</td><td colspan="2"></td></tr>`;
  }
  return html`<tr class=${key === selected ? 'selected' : ''}>
    <td><a class="entry" href=${scopeLink(scope, key)} aria-current=${key === selected ? 'true' : nothing} @click=${() => redrawAndFocus('key-detail')}>
      ${label}${entry.lease ? html`<span class="badge">lease</span>` : nothing}</a></td>
    <td></td>
    <td class="numeric">${formatInteger(entry.version ?? 0)}</td>
    <td class="numeric">${formatInteger(entry.mod_revision ?? 0)}</td>
  </tr>`;
}

/**
 * @param {Scope} scope
 * @param {string} selected
 */
function table(scope, selected) {
  if (!page.value) return page.error ? nothing : placeholder('Loading…');
  if (!page.value.entries) return placeholder('There are no keys here.');
  return html`<div class="scroll key-rows"><table>
    <thead><tr><th class="grow-column">Key</th><th class="numeric">Keys</th><th class="numeric">Version</th><th class="numeric">Revision</th></tr></thead>
    <tbody>${repeat(page.value.entries, (entry) => entry.name, (entry) => row(entry, scope, selected))}</tbody>
  </table></div>`;
}

/**
 * A member lists a range only if the user may read all of it, so the readable parts stand in for its folders.
 * @param {Scope[]} parts
 */
function partsTable(parts) {
  const rows = parts.map((part) => {
    const key = part.end === `${part.start}\\x00` ? part.start : '';
    return html`<tr><td><a class=${key ? 'entry' : 'entry folder'} href=${scopeLink(part, key)} @click=${() => redrawAndFocus(key ? 'key-detail' : 'location')}>
      ${userText(part.prefix || describeScope(part))}</a></td></tr>`;
  });
  return html`<div class="scroll key-rows"><table><thead><tr><th>Ranges that you may read</th></tr></thead><tbody>${rows}</tbody></table></div>`;
}

/**
 * @param {Scope} scope
 * @param {string} selected
 */
function pagedTable(scope, selected) {
  return html`${errorNotice('Cannot list the keys', page.error)}
    ${table(scope, selected)}
    <div class="toolbar spread">
      <span class="remark">${page.value ? `At revision ${formatInteger(page.value.revision)}` : nothing}</span>
      ${pager(pageStarts.length, page.value?.next !== undefined, turn)}
    </div>`;
}

/**
 * @param {import('../api/types.js').ClusterState} state
 * @param {Scope} scope
 * @param {string} selected the key that is open
 */
export function keyList(state, scope, selected) {
  const parts = readableParts(state.access, scope);
  if (parts.length === 0) load(state, scope);
  const readable = readableScopes(state.access).map((each) => html`<a class="mono" href=${scopeLink(each)}>${userText(describeScope(each), 80)}</a>`);
  return html`<section class="card stack" aria-label="Key list">
    <form class="toolbar" @submit=${onSubmit((field) => (location.hash = scopeLink(prefixScope(field('prefix')))))}>
      <input class="grow mono" name="prefix" aria-label="Prefix" placeholder="Prefix, such as app/" autocomplete="off" spellcheck="false" .value=${scope.prefix}>
      <button>Browse</button>
    </form>
    ${state.access.unrestricted ? nothing : html`<p class="toolbar muted">You may read: ${readable.length > 0 ? readable : 'no keys'}</p>`}
    <div class="toolbar spread">
      ${breadcrumbs(scope)}
      <label class="check"><input type="checkbox" .checked=${live(foldersEnabled)} @change=${toggleFolders}> Group by /</label>
    </div>
    ${parts.length > 0 ? partsTable(parts) : html`${pagedTable(scope, selected)}${spaceUsed(state.access, scope, foldersEnabled)}`}
  </section>`;
}
