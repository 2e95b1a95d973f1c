// The leases, in pages. The list is read on request, and the times of the visible page every five seconds.
import { html, nothing, repeat } from '../../shared/html.js';
import { call } from '../api/client.js';
import { errorNotice, onSubmit, pager, placeholder } from '../ui/components.js';
import { formatDuration, formatInteger, formatLeaseId } from '../ui/format.js';
import { redraw, redrawAndFocus } from '../ui/redraw.js';
import { Resource } from '../ui/resource.js';
import { linkTo } from '../ui/route.js';
import { readLease, refreshPeriod, timeLeft } from './ttl.js';

const PAGE_LEASES = 20;

/** A list up to this length is cheap enough to follow the cluster. */
const AUTO_REFRESH_LEASES_MAX = 1000;

/** @type {Resource<string[]>} */
const ids = new Resource();
/** @type {Resource<import('./ttl.js').Lease[]>} */
const times = new Resource();
let page = 0;
let version = '';

/**
 * @param {AbortSignal} signal
 * @returns {Promise<string[]>}
 */
async function readIds(signal) {
  /** @type {{leases?: {ID: string}[]}} */
  const { leases = [] } = await call('lease/leases', {}, signal);
  return leases.map((lease) => lease.ID);
}

/** @param {() => void} onRefresh */
function refresh(onRefresh) {
  onRefresh();
  ids.invalidate();
  times.invalidate();
  redraw();
}

/** @param {number} step */
function turn(step) {
  page += step;
  redraw();
}

/**
 * @param {string} id
 * @param {string} selected
 */
function row(id, selected) {
  const hex = formatLeaseId(id);
  const lease = times.value?.find((each) => each.id === id);
  return html`<tr class=${id === selected ? 'selected' : ''}>
    <td><a class="mono" href=${linkTo('leases', { id: hex })} aria-current=${id === selected ? 'true' : nothing} @click=${() => redrawAndFocus('lease-detail')}>${hex}</a></td>
    <td class="numeric">${lease?.grantedSeconds ? formatDuration(lease.grantedSeconds) : '–'}</td>
    <td class="numeric">${lease ? timeLeft(lease) : '–'}</td>
  </tr>`;
}

/**
 * @param {string} user
 * @param {string} selected the decimal ID of the lease that is open
 * @param {() => void} onRefresh called when the user asks for a refresh
 */
export function leaseList(user, selected, onRefresh) {
  if (ids.value && ids.value.length <= AUTO_REFRESH_LEASES_MAX) version = refreshPeriod();
  ids.update(user, version, readIds);
  const all = ids.value ?? [];
  const lastPage = Math.max(0, Math.ceil(all.length / PAGE_LEASES) - 1);
  page = Math.min(page, lastPage);
  const shown = all.slice(page * PAGE_LEASES, (page + 1) * PAGE_LEASES);
  times.update(user, refreshPeriod() + shown.join(), (signal) => Promise.all(shown.map((id) => readLease(id, false, signal))));
  const table = html`<table>
    <thead><tr><th>ID</th><th class="numeric">Granted</th><th class="numeric">Time left</th></tr></thead>
    <tbody>${repeat(shown, (id) => id, (id) => row(id, selected))}</tbody>
  </table>`;
  return html`<section class="card stack" aria-label="Lease list">
    <form class="toolbar" @submit=${onSubmit((field) => (location.hash = linkTo('leases', { id: field('id') })))}>
      <input class="grow mono" name="id" aria-label="Lease ID" placeholder="Lease ID, in hex" pattern="[0-9a-fA-F]{1,16}" required autocomplete="off">
      <button>Open</button>
      <button type="button" @click=${() => refresh(onRefresh)}>Refresh</button>
    </form>
    ${errorNotice('Cannot list the leases', ids.error ?? times.error)}
    ${shown.length > 0 ? table : ids.error ? nothing : placeholder(ids.value ? 'There are no leases.' : 'Loading…')}
    ${all.length > 0 ? html`<div class="toolbar spread">
      <span class="remark">${formatInteger(all.length)} ${all.length === 1 ? 'lease' : 'leases'}</span>${pager(page, page < lastPage, turn)}
    </div>` : nothing}
  </section>`;
}
