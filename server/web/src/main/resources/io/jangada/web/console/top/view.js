// The top view: this member's busiest prefixes, clients and watchers. The member counts only while the view asks.
import { html, nothing } from '../../shared/html.js';
import { keyToText, prefixSpan } from '../api/bytes.js';
import { call } from '../api/client.js';
import { errorNotice, panel, placeholder, userText } from '../ui/components.js';
import { formatBytes, formatDecimal } from '../ui/format.js';
import { Resource } from '../ui/resource.js';
import { linkTo } from '../ui/route.js';

/** @typedef {{key?: string, range_end?: string, user?: string, certificate?: string, address?: string, count?: string, bytes?: string, error?: string}} Entry */
/** @typedef {{entries?: Entry[], count?: string, bytes?: string}} Table */
/** @typedef {{window_millis?: string, prefixes: Table, clients: Table, watchers: Table}} Top activity.proto documents the fields */

const ROWS_MAX = 20;

/** @type {Resource<Top>} */
const top = new Resource();

/** Drops the rates, which would be old when the user returns. */
export function suspendTop() {
  top.clear();
}

/** @param {Entry} entry */
function prefixName({ key }) {
  const text = keyToText(key ?? '');
  if (text === '') return html`<span class="muted">All keys</span>`;
  return html`<a class="mono" href=${linkTo('keys', text.endsWith('/') ? { prefix: text } : { key: text })}>${userText(text)}</a>`;
}

/** @param {Entry} entry */
function clientName({ user, certificate, address = '' }) {
  const name = user ?? certificate;
  return html`${name ? html`<span class="muted">${user ? 'user' : 'certificate'}</span> <strong>${userText(name)}</strong> <span class="muted">at</span> ` : nothing}${userText(address)}`;
}

/** @param {Entry} entry */
function watcherName(entry) {
  const { key = '', range_end: end } = entry;
  const isPrefix = end === prefixSpan(key).range_end;
  return html`${isPrefix ? html`<span class="muted">prefix</span> ` : nothing}<span class="mono">${userText(keyToText(key))}</span>
    ${end && !isPrefix ? html`<span class="muted">to</span> <span class="mono">${userText(keyToText(end))}</span>` : nothing}
    <span class="muted">by</span> ${clientName(entry)}`;
}

/**
 * @param {Top} window
 * @param {boolean} byBytes
 */
function tables({ window_millis: millis, prefixes, clients, watchers }, byBytes) {
  const count = (total = '0') => formatDecimal((1000 * Number(total)) / Number(millis));
  const bytes = (total = '0') => formatBytes(Math.round((1000 * Number(total)) / Number(millis)));
  /**
   * @param {string} title
   * @param {string} unit
   * @param {Table} table
   * @param {(entry: Entry) => unknown} name
   */
  const draw = (title, unit, table, name) => panel(title, !table.entries ? placeholder('None in the last window.') : html`<table class="top">
      <thead><tr><th class="grow-column">Name</th><th class="numeric">${unit}/s</th><th class="numeric">Bytes/s</th><th class="numeric">Error</th></tr></thead>
      <tbody>${table.entries.map((entry) => html`<tr>
        <td>${name(entry)}</td><td class="numeric">${count(entry.count)}</td><td class="numeric">${bytes(entry.bytes)}</td>
        <td class="numeric muted">${entry.error ? `+${(byBytes ? bytes : count)(entry.error)}` : '0'}</td>
      </tr>`)}</tbody>
    </table>`, `${count(table.count)} ${unit.toLowerCase()}/s and ${bytes(table.bytes)}/s in total`);
  return html`<div class="panels">${draw('Prefixes', 'Requests', prefixes, prefixName)} ${draw('Clients', 'Requests', clients, clientName)}</div>
    ${draw('Watchers', 'Events', watchers, watcherName)}
    <p class="remark">The traffic of this member in a window of ${(Number(millis) / 1000).toFixed(1)} s. The error is the most that a row's
      ${byBytes ? 'bytes' : 'requests or events'} can be too low. <code>jangada top --cluster</code> adds up all members.</p>`;
}

/**
 * @param {import('../api/types.js').ClusterState} state
 * @param {URLSearchParams} parameters
 */
export function topView({ access, timeMillis }, parameters) {
  if (!access.unrestricted) {
    suspendTop();
    return html`<h1>Top</h1><div class="card">${placeholder('This view needs a user with the role root.')}</div>`;
  }
  const chosen = {
    order: parameters.get('order') === 'bytes' ? 'bytes' : 'requests',
    depth: /^[123]$/.exec(parameters.get('depth') ?? '')?.[0] ?? '2',
  };
  const request = { order: chosen.order === 'bytes' ? 'BYTES' : 'COUNT', depth: Number(chosen.depth), limit: ROWS_MAX };
  top.update(JSON.stringify([access.user, request]), timeMillis, (signal) => call('top', request, signal));
  /**
   * @param {string} label
   * @param {'order' | 'depth'} name
   * @param {string[]} values
   */
  const choice = (label, name, values) => html`<span class="remark">${label}</span><div class="segments" role="group" aria-label=${label}>
    ${values.map((value) => html`<button class="small" aria-pressed=${chosen[name] === value} @click=${() => (location.hash = linkTo('top', { ...chosen, [name]: value }))}>${value}</button>`)}
  </div>`;
  return html`<div class="toolbar"><h1 class="grow">Top</h1>
      <div class="toolbar">${choice('Sort by', 'order', ['requests', 'bytes'])}</div><div class="toolbar">${choice('Prefix depth', 'depth', ['1', '2', '3'])}</div>
    </div>
    ${errorNotice('Cannot read the activity', top.error)}
    ${top.error ? nothing : top.value?.window_millis ? tables(top.value, chosen.order === 'bytes') : html`<div class="card">${placeholder('Counting…')}</div>`}`;
}
