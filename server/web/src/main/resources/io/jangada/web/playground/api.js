// Requests to the playground process.
/** @import { OpenFile, Run, Session, Timeline } from './types.js' */

/** The process did not respond. */
export class ConnectionError extends Error {}

/**
 * @param {string} path
 * @param {RequestInit} [options]
 * @returns {Promise<any>}
 */
async function request(path, options) {
  let response, body;
  try {
    response = await fetch(path, { ...options, signal: AbortSignal.timeout(60_000) });
    body = await response.json();
  } catch (cause) {
    throw new ConnectionError('the playground process does not respond', { cause });
  }
  if (!response.ok) throw new Error(body.error);
  return body;
}

/** @type {(path: string, type: string, body: BodyInit) => Promise<any>} */
const post = (path, type, body) => request(path, { method: 'POST', headers: { 'content-type': type }, body });

/** @type {() => Promise<Session>} */
export const fetchSession = () => request('/api/session');

/** @type {(run: Run, from: number) => Promise<Timeline>} */
export const fetchRunWindow = (run, from) => post('/api/run', 'application/json', JSON.stringify({ ...run, from }));

/** @type {(id: string, from: number) => Promise<Timeline>} */
export const fetchFileWindow = (id, from) => post('/api/file', 'application/json', JSON.stringify({ id, from }));

/** @type {(file: File) => Promise<OpenFile>} */
export const uploadFile = (file) => post('/api/open', 'application/octet-stream', file);
