// The earlier versions of a key, back to the compaction point.
import { html, nothing, repeat } from '../../shared/html.js';
import { Code, hasCode } from '../api/client.js';
import { getKey, watch } from '../api/kv.js';
import { errorNotice, userText } from '../ui/components.js';
import { formatInteger } from '../ui/format.js';
import { redraw } from '../ui/redraw.js';
import { restoreVersion } from './restore.js';
import { preview, valueView } from './value.js';

/** @typedef {import('../api/types.js').KeyValue} KeyValue */

const STEP_VERSIONS = 10;

/** The page drops versions when it holds more, or more base64 than this. */
const VERSIONS_MAX = 200;
const CHARACTERS_MAX = 32 << 20;

/** A watch does not say when it has replayed everything, so a search for a deleted key ends after this time. */
const SEARCH_MILLIS = 15_000;

/** @param {KeyValue[]} versions */
function isTooLong(versions) {
  return versions.length > VERSIONS_MAX || versions.reduce((sum, pair) => sum + (pair.value?.length ?? 0), 0) > CHARACTERS_MAX;
}

/** The history of one key. It walks back one Range call at a time, which cannot pass a deletion; a watch can. */
export class KeyHistory {
  /** @type {KeyValue[]} the newest first; a deletion has no version */
  #versions = [];
  /** @type {KeyValue[]} what the running search has found before those versions, the newest first */
  #found = [];
  /** @type {WeakSet<KeyValue>} the versions whose predecessor has not been read, although older ones have */
  #afterGap = new WeakSet();
  /** @type {WeakSet<KeyValue>} */
  #expanded = new WeakSet();
  /** @type {'versions' | 'deletions' | 'none'} what may lie before the oldest version */
  #earlier;
  /** @type {AbortController | undefined} */
  #request;
  /** @type {unknown} */
  #error;
  #truncated = false;
  #key;
  #exists;
  /** The first walk starts when the history is drawn in a visible tab. */
  #walkPending;

  /**
   * @param {string} key base64
   * @param {KeyValue | null} current
   */
  constructor(key, current) {
    this.#key = key;
    this.#earlier = current ? 'versions' : 'deletions';
    this.#exists = this.#walkPending = current !== null;
    if (current) this.#versions = [current];
  }

  /**
   * Adds the key's current version, and marks a gap if the key has changed more than once since the newest one.
   * @param {KeyValue | null} next
   * @returns {boolean} false if the key needs a new history, because it is missing or was missing
   */
  tryAppend(next) {
    const newest = this.#versions[0];
    if (!this.#exists || !next || !newest || BigInt(next.mod_revision) <= BigInt(newest.mod_revision)) return false;
    const follows = next.create_revision === newest.create_revision && BigInt(next.version ?? 0) === BigInt(newest.version ?? 0) + 1n;
    if (!follows) this.#afterGap.add(next);
    this.#versions.unshift(next);
    while (isTooLong(this.#versions) && this.#versions.length > 1) this.#keepNewest(this.#versions.length - 1);
    return true;
  }

  stop() {
    this.#request?.abort();
  }

  /**
   * Drops the older versions. It stops a walk or a search, because both continue from the oldest one.
   * @param {number} count
   */
  #keepNewest(count) {
    this.stop();
    this.#versions.length = count;
    this.#afterGap.delete(/** @type {KeyValue} */ (this.#versions.at(-1)));
    this.#earlier = 'versions';
  }

  /** @param {KeyValue} pair the version after a gap */
  #walkBackFrom(pair) {
    this.#keepNewest(this.#versions.indexOf(pair) + 1);
    this.#run((signal) => this.#walkBack(signal));
  }

  /** @param {(signal: AbortSignal) => Promise<void>} load */
  async #run(load) {
    if (this.#request) return;
    const { signal } = (this.#request = new AbortController());
    this.#error = undefined;
    redraw();
    try {
      await load(signal);
    } catch (error) {
      if (hasCode(error, Code.OUT_OF_RANGE) && this.#earlier === 'versions') this.#earlier = 'none';
      else if (!signal.aborted) this.#error = error;
    }
    this.#request = undefined;
    redraw();
  }

  /** @param {AbortSignal} signal */
  async #walkBack(signal) {
    for (let i = 0; i < STEP_VERSIONS; i++) {
      const oldest = /** @type {KeyValue} */ (this.#versions.at(-1));
      const before = oldest.version === '1' ? null : await getKey(this.#key, { revision: String(BigInt(oldest.mod_revision) - 1n) }, signal);
      signal.throwIfAborted();
      if (!before) {
        this.#earlier = 'deletions';
        return;
      }
      this.#versions.push(before);
      while (isTooLong(this.#versions) && this.#versions.length > 1) {
        this.#versions.shift();
        this.#truncated = true;
      }
    }
  }

  /**
   * Returns the version that was current at the compaction. The store keeps it, but no watch replays an earlier write.
   * @param {string} compactRevision
   * @param {AbortSignal} signal
   */
  #keptByCompaction(compactRevision, signal) {
    return compactRevision === '0' ? null : getKey(this.#key, { revision: compactRevision }, signal);
  }

  /**
   * Replays the key's changes since the compaction, up to the oldest version that is already shown.
   * @param {string} compactRevision
   * @param {AbortSignal} signal
   */
  async #searchDeletions(compactRevision, signal) {
    const created = this.#versions.slice(-1).find((pair) => pair.version === '1');
    const end = created && BigInt(created.mod_revision);
    if (!created) this.#versions = [];
    const timer = created ? 0 : setTimeout(() => this.stop(), SEARCH_MILLIS);
    try {
      const kept = await this.#keptByCompaction(compactRevision, signal);
      signal.throwIfAborted();
      if (kept && (!end || BigInt(kept.mod_revision) < end)) this.#found.push(kept);
      for await (const { events } of watch({ key: this.#key }, compactRevision === '0' ? '1' : compactRevision, signal)) {
        signal.throwIfAborted();
        for (const { kv } of events) {
          if (end && BigInt(kv.mod_revision) >= end) {
            this.#earlier = 'none';
            return;
          }
          if (kv.mod_revision !== kept?.mod_revision) this.#found.unshift(kv);
          while (this.#found.length > 1 && isTooLong([...this.#versions, ...this.#found])) {
            this.#found.pop();
            this.#truncated = true;
          }
        }
        redraw();
      }
    } finally {
      clearTimeout(timer);
      // What an interrupted search has found does not join the versions that were shown before.
      if (!created || this.#earlier === 'none') this.#versions.push(...this.#found);
      this.#found = [];
    }
  }

  /**
   * @param {KeyValue} pair
   * @param {KeyValue | null} current
   * @param {boolean} restorable
   */
  #entry(pair, current, restorable) {
    const revision = html`<span class="number">Revision ${formatInteger(pair.mod_revision)}</span>`;
    if (!pair.version) return html`<li class="deletion">${revision}<span class="badge danger">Deleted</span></li>`;
    /** @param {Event} event */
    const toggle = (event) => {
      if (/** @type {HTMLDetailsElement} */ (event.target).open) this.#expanded.add(pair);
      else this.#expanded.delete(pair);
      redraw();
    };
    const restore = html`<button class="small" aria-label="Restore revision ${pair.mod_revision}" @click=${() => restoreVersion(pair, current)}>Restore</button>`;
    return html`<li class="version"><details class="grow" @toggle=${toggle}>
      <summary>${revision}<span class="badge">v${pair.version}</span><span class="mono muted one-line">${userText(preview(pair))}</span></summary>
      ${this.#expanded.has(pair) ? valueView(pair, `Value at revision ${pair.mod_revision}`) : nothing}
    </details>${!restorable || pair.mod_revision === current?.mod_revision ? nothing : restore}</li>${this.#afterGap.has(pair) ? this.#gap(pair) : nothing}`;
  }

  /** @param {KeyValue} pair the version after the gap */
  #gap(pair) {
    return html`<li class="gap"><span class="remark grow">Some changes in between are not shown.</span>
      <button class="small" ?disabled=${this.#request !== undefined} @click=${() => this.#walkBackFrom(pair)}>Show them</button></li>`;
  }

  /** @param {string} compactRevision */
  #footer(compactRevision) {
    if (this.#request) return html`<span class="remark">Reading the history…</span><button class="small" @click=${() => this.stop()}>Stop</button>`;
    if (this.#earlier === 'versions') return html`<button class="small" @click=${() => this.#run((signal) => this.#walkBack(signal))}>Show older versions</button>`;
    const createdAt = this.#versions.at(-1)?.create_revision;
    const compactedSinceCreation = createdAt !== undefined && BigInt(createdAt) <= BigInt(compactRevision);
    if (this.#earlier === 'deletions' && !compactedSinceCreation) {
      return html`<button class="small" @click=${() => this.#run((signal) => this.#searchDeletions(compactRevision, signal))}>Search for deleted versions</button>`;
    }
    if (this.#truncated) return html`<span class="remark">The history is longer than the console can hold, so some versions are left out.</span>`;
    return html`<span class="remark">${compactRevision === '0' ? 'This is the whole history.' : `The history before revision ${formatInteger(compactRevision)} is compacted.`}</span>`;
  }

  /**
   * @param {string} compactRevision
   * @param {KeyValue | null} current the key's version that the page shows
   * @param {boolean} restorable whether the user may write the key
   */
  draw(compactRevision, current, restorable) {
    if (this.#walkPending && !document.hidden) {
      this.#walkPending = false;
      this.#run((signal) => this.#walkBack(signal));
    }
    return html`<section class="stack tight" aria-label="History">
      <h3>History</h3>
      <ol class="history">${repeat([...this.#versions, ...this.#found], (pair) => pair.mod_revision, (pair) => this.#entry(pair, current, restorable))}</ol>
      ${errorNotice('Cannot read the history', this.#error)}
      <div class="toolbar">${this.#footer(compactRevision)}</div>
    </section>`;
  }
}
