// Loads and caches the windows of a timeline.
/** @import { ServerView, Timeline } from './types.js' */

const WINDOWS_MAX = 64;

/**
 * Gives each frame all servers; the process sends only those that changed.
 * @param {Timeline} timeline
 */
function complete(timeline) {
  /** @type {Map<string, ServerView>} */
  const servers = new Map();
  for (const frame of timeline.frames) {
    for (const server of frame.servers) servers.set(server.name, server);
    frame.servers = [...servers.values()].sort((a, b) => a.id.length - b.id.length || (a.id < b.id ? -1 : 1));
  }
  return timeline;
}

export class Windows {
  /** @type {Map<number, Timeline>} */
  #loaded = new Map();
  /** @type {Map<number, Promise<Timeline>>} */
  #loading = new Map();

  /**
   * @param {number} length the length of one window
   * @param {(from: number) => Promise<Timeline>} fetchWindow
   */
  constructor(length, fetchWindow) {
    this.length = length;
    this.fetchWindow = fetchWindow;
  }

  /** @param {number} position */
  get(position) {
    return this.#loaded.get(position - (position % this.length));
  }

  /** @param {number} position */
  async load(position) {
    const from = position - (position % this.length);
    const known = this.#loaded.get(from) ?? this.#loading.get(from);
    if (known) return known;
    const loading = this.fetchWindow(from).then(complete);
    this.#loading.set(from, loading);
    try {
      const timeline = await loading;
      if (this.#loaded.size === WINDOWS_MAX) this.#loaded.delete(this.#loaded.keys().next().value ?? 0);
      this.#loaded.set(from, timeline);
      return timeline;
    } finally {
      this.#loading.delete(from);
    }
  }

  /** The positions of the elections in all loaded windows. */
  elections() {
    return [...new Set([...this.#loaded.values()].flatMap((timeline) => timeline.elections))];
  }
}
