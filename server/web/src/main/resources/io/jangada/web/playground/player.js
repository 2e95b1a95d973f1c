// The state of the page: what is shown, at which position, and whether it is playing.
/** @import { Frame, MessageView, OpenFile, Run, Session, Timeline } from './types.js' */
import { ConnectionError, fetchFileWindow, fetchRunWindow, uploadFile } from './api.js';
import { decodeLink, encodeLink } from './link.js';
import { Windows } from './windows.js';

/** How many times slower than real time each speed is. */
export const SLOWDOWNS = [400, 200, 100, 40, 20, 10, 4, 1];

/** No election timer expires before 150 ms, so a new run opens shortly before that. */
const OPENING_POSITION = 120_000;

/** Browsers ignore or refuse more frequent changes of the address, as a held key or a dragged slider would make. */
const LINK_INTERVAL_MILLIS = 350;

/** @typedef {{run: Run | null, file: OpenFile | null, windows: Windows}} Source */

export class Player {
  /** @type {Source | null} */
  source = null;
  position = 0;
  /** The furthest position that has been shown, which is where the slider ends. */
  horizon = 0;
  playing = false;
  slowdown = 40;
  /** Where playback pauses, if it is on its way to a step of a scene. @type {number | null} */
  stopAt = null;
  selectedServer = '';
  /** @type {MessageView | null} */
  selectedMessage = null;
  error = '';
  disconnected = false;
  /** The outcome of the user's latest action. */
  status = '';
  /** The number of commands that have not finished. */
  pending = 0;
  #queue = Promise.resolve();
  #seekTarget = 0;
  #linkTimer = 0;
  #linkSavedMillis = -Infinity;

  /**
   * @param {Session} session
   * @param {() => void} onChange
   */
  constructor(session, onChange) {
    this.session = session;
    this.onChange = onChange;
  }

  get run() {
    return this.source?.run ?? null;
  }

  get file() {
    return this.source?.file ?? null;
  }

  get scene() {
    return this.session.scenes.find((scene) => scene.id === this.run?.scene) ?? null;
  }

  get end() {
    return this.file?.summary.end ?? this.session.limits.length - 1;
  }

  /** @returns {Timeline | undefined} */
  get timeline() {
    return this.source?.windows.get(this.position);
  }

  /** @returns {Frame | undefined} */
  get frame() {
    return this.timeline?.frames.findLast((frame) => frame.at <= this.position);
  }

  /** The messages in flight. In a file, a message is still shown in the step that receives it. */
  get messages() {
    const linger = this.file ? 1 : 0;
    return (this.timeline?.messages ?? [])
      .filter((message) => message.sentAt <= this.position && this.position < (message.lostAt ?? message.arrivesAt + linger))
      .sort((a, b) => a.id - b.id);
  }

  /**
   * Runs commands one after another, so that each sees the result of the previous one. A command that fails changes nothing.
   * @param {string} failure how an error message starts
   * @param {() => Promise<void>} command
   */
  #enqueue(failure, command) {
    this.pending++;
    this.onChange();
    this.#queue = this.#queue.then(async () => {
      try {
        await command();
      } catch (error) {
        this.playing = false;
        if (error instanceof ConnectionError) this.disconnected = true;
        else this.error = `${failure}: ${error instanceof Error ? error.message : error}.`;
      }
      this.pending--;
      this.onChange();
    });
    return this.#queue;
  }

  /**
   * @param {Source} source
   * @param {number} position
   */
  async #show(source, position) {
    const known = source.windows.get(position);
    if (!known) {
      await source.windows.load(position);
      this.disconnected = false;
    }
    this.source = source;
    this.position = position;
    this.horizon = Math.max(this.horizon, position);
  }

  /**
   * @param {Source} source
   * @param {number} position
   * @param {boolean} playing
   */
  async #open(source, position, playing) {
    await this.#show(source, position);
    this.horizon = source.file?.summary.end ?? Math.max(position, source.run?.actions.at(-1)?.at ?? this.scene?.steps.at(-1)?.at ?? 0);
    this.playing = playing;
    this.stopAt = this.selectedMessage = null;
    this.selectedServer = this.frame?.step?.server ?? 'S1';
    this.error = this.status = '';
    this.saveLink();
  }

  /** @param {Run} run */
  #sourceOf(run) {
    return { run, file: null, windows: new Windows(this.session.limits.window, (from) => fetchRunWindow(run, from)) };
  }

  /** @param {Partial<Run>} choices */
  start(choices) {
    const seed = Math.floor(Math.random() * 100_000);
    const run = { version: this.session.version, scene: '', seed, servers: 5, diskMillis: 8, lossPercent: 0, actions: [], ...choices };
    const firstStep = this.session.scenes.find((scene) => scene.id === run.scene)?.steps[0];
    const playing = !firstStep && !matchMedia('(prefers-reduced-motion: reduce)').matches;
    return this.#enqueue('The run cannot start', () => this.#open(this.#sourceOf(run), firstStep?.at ?? OPENING_POSITION, playing));
  }

  /** @param {string} fragment */
  openLink(fragment) {
    clearTimeout(this.#linkTimer);
    return this.#enqueue('This link cannot be opened', () => {
      const { run, position } = decodeLink(fragment);
      if (!Number.isInteger(position) || position < 0) throw new Error('its position is invalid');
      return this.#open(this.#sourceOf(run), position, false);
    });
  }

  /** @param {OpenFile | File} chosen */
  openFile(chosen) {
    return this.#enqueue('This file cannot be opened', async () => {
      const limit = this.session.limits.fileBytes;
      if (chosen instanceof File && chosen.size > limit) throw new Error(`it is larger than ${limit >> 20} MiB`);
      const file = chosen instanceof File ? await uploadFile(chosen) : chosen;
      await this.#open({ run: null, file, windows: new Windows(file.window, (from) => fetchFileWindow(file.id, from)) }, 0, false);
    });
  }

  /** Puts the run and the position into the address bar. */
  saveLink() {
    clearTimeout(this.#linkTimer);
    this.#linkSavedMillis = performance.now();
    history.replaceState(null, '', this.run ? encodeLink(this.run, this.position) : location.pathname);
  }

  #saveLinkSoon() {
    const waitMillis = this.#linkSavedMillis + LINK_INTERVAL_MILLIS - performance.now();
    clearTimeout(this.#linkTimer);
    if (waitMillis > 0) this.#linkTimer = setTimeout(() => this.saveLink(), waitMillis);
    else this.saveLink();
  }

  /**
   * Acts at the current position. Later actions are dropped, which forks the run.
   * @param {string} type
   * @param {number} target
   */
  act(type, target) {
    return this.#enqueue('That is not possible', async () => {
      if (!this.run) return;
      const at = this.position;
      const before = this.timeline?.events.filter((event) => event.at === at).length ?? 0;
      const actions = [...this.run.actions.filter((action) => action.at <= at), { at, type, target }];
      await this.#show(this.#sourceOf({ ...this.run, actions }), at);
      this.horizon = at;
      this.stopAt = this.selectedMessage = null;
      this.error = '';
      this.status = (this.timeline?.events ?? []).filter((event) => event.at === at).slice(before).map((event) => event.text).join(' ');
      this.saveLink();
    });
  }

  /** Takes back the latest action, and returns to its time. */
  undo() {
    return this.#enqueue('The action cannot be undone', async () => {
      const last = this.run?.actions.at(-1);
      if (this.run && last) await this.#open(this.#sourceOf({ ...this.run, actions: this.run.actions.slice(0, -1) }), last.at, false);
    });
  }

  /** @param {number} position */
  seek(position) {
    this.#seekTarget = position;
    // While the slider is dragged, only its latest position is worth loading.
    return this.#move(async () => (this.#seekTarget === position ? position : this.position));
  }

  /** @param {1 | -1} direction */
  step(direction) {
    return this.#move(async (windows) => {
      if (direction < 0) {
        const timeline = await windows.load(Math.max(0, this.position - 1));
        return timeline.frames.findLast((frame) => frame.at < this.position)?.at ?? 0;
      }
      const timeline = await windows.load(this.position);
      return timeline.frames.find((frame) => frame.at > this.position)?.at ?? timeline.until;
    });
  }

  /** @param {(windows: Windows) => Promise<number>} findPosition */
  #move(findPosition) {
    this.playing = false;
    this.stopAt = null;
    this.status = '';
    return this.#enqueue('This position cannot be shown', async () => {
      if (this.source) await this.#show(this.source, Math.min(this.end, Math.max(0, await findPosition(this.source.windows))));
      this.#saveLinkSoon();
    });
  }

  /** @param {number | null} [stopAt] */
  play(stopAt = null) {
    this.playing = true;
    this.stopAt = stopAt;
    this.status = '';
    this.onChange();
  }

  pause() {
    this.playing = false;
    this.stopAt = null;
    this.saveLink();
    this.onChange();
  }

  togglePlaying() {
    if (this.playing) this.pause();
    else this.play();
  }

  /** @param {string} name */
  selectServer(name) {
    this.selectedServer = name;
    this.selectedMessage = null;
    this.onChange();
  }

  /** @param {MessageView} message */
  selectMessage(message) {
    this.selectedMessage = message;
    this.pause();
  }

  selectNextMessage() {
    const messages = this.messages;
    const next = messages.find((message) => message.id > (this.selectedMessage?.id ?? 0)) ?? messages[0];
    if (next) this.selectMessage(next);
  }

  /**
   * Moves on by some real time, if playing.
   * @param {number} elapsedMillis
   */
  advance(elapsedMillis) {
    const source = this.source;
    if (!this.playing || !source || this.pending > 0) return;
    const limit = this.stopAt ?? this.end;
    const position = Math.min(limit, this.position + Math.ceil((elapsedMillis * 1000) / this.slowdown));
    if (!source.windows.get(position)) {
      // The position stays until the next advance, because the user may pause during the load.
      this.#enqueue('The run cannot continue', async () => {
        await source.windows.load(position);
        this.disconnected = false;
      });
      return;
    }
    const violation = this.timeline?.frames.find((frame) => frame.violation && frame.at > this.position && frame.at <= position);
    this.position = violation?.at ?? position;
    this.horizon = Math.max(this.horizon, this.position);
    const ahead = Math.min(this.end, position + source.windows.length / 4);
    // If this fails, the error is reported when playback reaches that window.
    if (this.timeline && ahead >= this.timeline.until && !source.windows.get(ahead) && this.#prefetched !== this.timeline) {
      this.#prefetched = this.timeline;
      source.windows.load(ahead).catch(() => {});
    }
    if (this.run && position === this.end) this.status = 'This is the end of the run. Rewind it, or start a new one.';
    if (violation || position === limit) this.pause();
    this.onChange();
  }

  /** The window whose successor has been requested. @type {Timeline | null} */
  #prefetched = null;
}
