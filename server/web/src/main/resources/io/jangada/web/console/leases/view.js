// The leases view: the list, and one lease with its keys.
import { html, nothing } from '../../shared/html.js';
import { keyToText } from '../api/bytes.js';
import { errorNotice, facts, placeholder, userText } from '../ui/components.js';
import { formatDuration, formatInteger, formatLeaseId } from '../ui/format.js';
import { Resource } from '../ui/resource.js';
import { linkTo } from '../ui/route.js';
import { leaseList } from './list.js';
import { readLease, refreshPeriod, timeLeft } from './ttl.js';

const SHOWN_KEYS_MAX = 200;

/** @type {Resource<import('./ttl.js').Lease>} */
const opened = new Resource();

/**
 * Reads a long list of keys only once, and again when the user refreshes.
 * @param {string} id
 * @param {AbortSignal} signal
 */
async function load(id, signal) {
  const keys = opened.value?.keys ?? [];
  return keys.length > SHOWN_KEYS_MAX ? { ...(await readLease(id, false, signal)), keys } : readLease(id, true, signal);
}

/** @param {import('./ttl.js').Lease} lease */
function leaseFacts(lease) {
  if (lease.remainingSeconds < 0) return placeholder('This lease does not exist. It may have expired or been revoked.');
  const keys = lease.keys.slice(0, SHOWN_KEYS_MAX).map(keyToText);
  return html`${facts([['Granted', formatDuration(lease.grantedSeconds)], ['Time left', timeLeft(lease)], ['Keys', formatInteger(lease.keys.length)]])}
    <ul class="lease-keys">${keys.map((key) => html`<li><a class="entry" href=${linkTo('keys', { prefix: key.slice(0, key.lastIndexOf('/') + 1), key })}>${userText(key)}</a></li>`)}</ul>
    ${lease.keys.length > keys.length ? html`<p class="remark">Only the first ${SHOWN_KEYS_MAX} keys are shown.</p>` : nothing}`;
}

/**
 * @param {string} user
 * @param {string} id decimal
 */
function leaseDetail(user, id) {
  // The keys of a lease that failed to load may be too many, so they are not requested again and again.
  opened.update(`${id} ${user}`, opened.value ? refreshPeriod() : '', (signal) => load(id, signal));
  return html`<h2 class="key-name">${formatLeaseId(id)}</h2>
    ${errorNotice('Cannot read the lease', opened.error)}
    ${opened.value ? leaseFacts(opened.value) : opened.error ? nothing : placeholder('Loading…')}`;
}

/**
 * @param {import('../api/types.js').ClusterState} state
 * @param {URLSearchParams} parameters
 */
export function leasesView({ access }, parameters) {
  const hex = parameters.get('id') ?? '';
  const id = /^[0-9a-f]{1,16}$/i.test(hex) ? BigInt.asIntN(64, BigInt(`0x${hex}`)).toString() : '';
  return html`<h1>Leases</h1>
    <div class="split">
      ${leaseList(access.user, id, () => opened.clear())}
      <section id="lease-detail" class="card stack" aria-label="Lease" tabindex="-1">
        ${id ? leaseDetail(access.user, id) : placeholder('Select a lease to see its keys.')}
      </section>
    </div>`;
}
