import { Code, hasCode } from '../api/client.js';
import { redraw } from './redraw.js';

const RETRY_MILLIS = 2000;

/**
 * Data that a view loads while it is drawn, with at most one request in flight.
 * @template T
 */
export class Resource {
  /** @type {T | undefined} undefined until it is loaded */
  value;
  /** @type {unknown} why the last request failed */
  error;
  /** @type {string | undefined} */
  #identity;
  /** @type {string | undefined} */
  #version;
  /** @type {AbortController | undefined} */
  #request;
  #finishedAt = 0;

  /**
   * Starts a request if the data is missing or old, and redraws the page when it ends.
   * @param {string} identity what to load; a change drops the value
   * @param {string} version a change loads the value again, and keeps the old one meanwhile
   * @param {(signal: AbortSignal) => Promise<T>} load
   */
  update(identity, version, load) {
    if (identity !== this.#identity) {
      this.clear();
      this.#identity = identity;
    }
    const transient = hasCode(this.error, Code.UNAVAILABLE) || hasCode(this.error, Code.RESOURCE_EXHAUSTED);
    const retry = transient && performance.now() - this.#finishedAt > RETRY_MILLIS;
    if (!this.#request && !document.hidden && (version !== this.#version || retry)) {
      this.#version = version;
      this.#load(load);
    }
  }

  /** Loads the value again at the next update. */
  invalidate() {
    this.#request?.abort();
    this.#request = this.#version = undefined;
  }

  clear() {
    this.invalidate();
    this.value = this.error = this.#identity = undefined;
  }

  /** @param {(signal: AbortSignal) => Promise<T>} load */
  async #load(load) {
    const request = (this.#request = new AbortController());
    const [result] = await Promise.allSettled([load(request.signal)]);
    if (request.signal.aborted) return;
    this.error = result.status === 'rejected' ? result.reason : undefined;
    if (result.status === 'fulfilled') this.value = result.value;
    else if (!hasCode(this.error, Code.UNAVAILABLE)) this.value = undefined;
    this.#request = undefined;
    this.#finishedAt = performance.now();
    redraw();
  }
}
