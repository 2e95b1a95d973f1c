// Writes a run and a position into the URL fragment, and reads them back.
/** @import { Run } from './types.js' */

const LENGTH_MAX = 20_000;

/**
 * FNV-1a. It notices a link that a chat or a mail has cut short or changed.
 * @param {string} text
 */
function checksum(text) {
  let hash = 0x811c9dc5;
  for (const character of text) hash = Math.imul(hash ^ character.charCodeAt(0), 0x01000193);
  return (hash >>> 0).toString(36);
}

/**
 * @param {Run} run
 * @param {number} position
 */
export function encodeLink(run, position) {
  const actions = run.actions.map(({ at, type, target }) => `${at}.${type.toLowerCase()}.${target}`).join('-');
  const fields = `v=${run.version}&scene=${run.scene}&seed=${run.seed}&servers=${run.servers}&disk=${run.diskMillis}&loss=${run.lossPercent}&do=${actions}&at=${position}`;
  return `#${fields}&sum=${checksum(fields)}`;
}

/**
 * Throws if the link is damaged. The playground process checks the values.
 * @param {string} fragment
 * @returns {{run: Run, position: number}}
 */
export function decodeLink(fragment) {
  if (fragment.length > LENGTH_MAX) throw new Error(`it is longer than ${LENGTH_MAX} characters`);
  const [fields = '', sum] = fragment.slice(1).split('&sum=');
  if (sum !== checksum(fields)) throw new Error('it is damaged or incomplete; copy the whole link again');
  const values = new URLSearchParams(fields);
  const number = (/** @type {string} */ name) => Number(values.get(name));
  const actions = (values.get('do') ?? '').split('-').filter(Boolean).map((text) => {
    const [at, type = '', target] = text.split('.');
    return { at: Number(at), type: type.toUpperCase(), target: Number(target) };
  });
  const settings = { seed: number('seed'), servers: number('servers'), diskMillis: number('disk'), lossPercent: number('loss') };
  return { run: { version: number('v'), scene: values.get('scene') ?? '', ...settings, actions }, position: number('at') };
}
