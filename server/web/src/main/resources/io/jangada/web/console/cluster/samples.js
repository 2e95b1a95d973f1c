// Turns the counters of successive polls into the points of the charts. The member keeps no series.

/** @typedef {import('../api/types.js').Histogram} Histogram */
/** @typedef {{meanMillis: number, p99Millis: number}} Latency */
/** @typedef {{seconds: number, storeBytes?: number, reads?: number, writes?: number, request?: Latency, fsync?: Latency}} Sample */

const WINDOW_SECONDS = 300;
const SAMPLES_MAX = 600;

/** Counters that are further apart are not compared, and the charts show a gap. */
const GAP_SECONDS = 5;

/** @type {Sample[]} the oldest first */
export const samples = [];

/** @type {import('../api/types.js').Counters | undefined} */
let previous;

/** @param {import('../api/types.js').ClusterState} state */
export function addSample({ counters, store }) {
  const seconds = Date.now() / 1000;
  const sample = { seconds, storeBytes: Number(store.bytes) };
  const elapsed = previous ? difference(counters.clockMillis, previous.clockMillis) / 1000 : -1;
  // The extra poll after an action comes too soon to give a meaningful rate.
  if (elapsed >= 0 && elapsed < 0.5) return;
  const rates = previous && elapsed > 0 && elapsed <= GAP_SECONDS ? ratesBetween(previous, counters, elapsed) : undefined;
  if (previous && !rates) samples.push({ seconds: seconds - 0.001 });
  samples.push({ ...sample, ...rates });
  previous = counters;
  while (samples.length > SAMPLES_MAX || (samples[0]?.seconds ?? seconds) < seconds - WINDOW_SECONDS) samples.shift();
}

/**
 * Returns nothing if the member has restarted in between.
 * @param {import('../api/types.js').Counters} before
 * @param {import('../api/types.js').Counters} after
 * @param {number} seconds
 */
function ratesBetween(before, after, seconds) {
  const reads = difference(after.reads, before.reads) / seconds;
  const writes = difference(after.writes, before.writes) / seconds;
  if (reads < 0 || writes < 0) return undefined;
  return { reads, writes, request: latency(before.requestLatency, after.requestLatency), fsync: latency(before.fsyncLatency, after.fsyncLatency) };
}

/**
 * Returns the mean, and the upper bound of the bucket that holds the 99th percentile.
 * @param {Histogram} before
 * @param {Histogram} after
 * @returns {Latency | undefined} nothing if there was no observation in between
 */
function latency(before, after) {
  const counts = after.counts.map((count, bucket) => difference(count, before.counts[bucket] ?? '0'));
  const total = counts.reduce((sum, count) => sum + count, 0);
  if (total <= 0 || counts.some((count) => count < 0)) return undefined;
  let seen = 0;
  const bucket = counts.findIndex((count) => (seen += count) >= 0.99 * total);
  const meanMillis = difference(after.sumNanos, before.sumNanos) / total / 1e6;
  return { meanMillis, p99Millis: 1000 * (after.boundsSeconds[bucket] ?? after.boundsSeconds.at(-1) ?? 0) };
}

/**
 * @param {string} after
 * @param {string} before
 */
function difference(after, before) {
  return Number(BigInt(after) - BigInt(before));
}
