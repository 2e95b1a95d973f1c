// Makes calls to the member that served this page.
import { readToken } from './token.js';

const TIMEOUT_MILLIS = 15_000;
const SIGN_OUT_TIMEOUT_MILLIS = 3000;
const MESSAGE_CHARACTERS_MAX = 16 << 20;

/** The gRPC status codes that the page reacts to. */
export const Code = { UNKNOWN: 2, PERMISSION_DENIED: 7, RESOURCE_EXHAUSTED: 8, OUT_OF_RANGE: 11, UNAVAILABLE: 14 };

export class ApiError extends Error {
  /**
   * @param {string} message
   * @param {number} code a gRPC status code
   */
  constructor(message, code = Code.UNKNOWN) {
    super(message.replace(/^etcdserver: (mvcc: )?/, ''));
    this.code = code;
  }
}

/** The member did not respond, so a write may or may not have been applied. */
export class ConnectionError extends ApiError {
  constructor() {
    super('the member did not respond', Code.UNAVAILABLE);
  }
}

/**
 * @param {unknown} error
 * @param {number} code
 */
export function hasCode(error, code) {
  return error instanceof ApiError && error.code === code;
}

/**
 * Whether a failed write may still take effect. Two refusals share their code with the timeouts, but promise that nothing was done.
 * @param {unknown} error
 */
export function hasUnknownOutcome(error) {
  return error instanceof ApiError && error.code === Code.UNAVAILABLE && !/^(unhealthy cluster|this member is behind, nothing was done)/.test(error.message);
}

/**
 * Whether the member rejected a call for lack of a valid token. Only the text tells these errors from others.
 * @param {unknown} error
 */
export function needsLogin(error) {
  return error instanceof ApiError && ['user name is empty', 'invalid auth token', 'revision of auth store is old'].includes(error.message);
}

/**
 * Makes a call that has one response.
 * @param {string} path below /console/api/
 * @param {object} request
 * @param {AbortSignal} [signal]
 * @returns {Promise<any>}
 */
export async function call(path, request, signal) {
  const timeout = AbortSignal.timeout(TIMEOUT_MILLIS);
  const responses = [];
  for await (const response of messages(path, request, signal ? AbortSignal.any([signal, timeout]) : timeout)) responses.push(response);
  if (responses.length === 0) throw new ConnectionError();
  return responses[0];
}

/**
 * Makes a call that has a stream of responses. Leaving the loop over them ends the call.
 * @param {string} path below /console/api/
 * @param {object} request
 * @param {AbortSignal} signal
 * @param {Record<string, string>} [metadata] further headers
 * @returns {AsyncGenerator<any>}
 */
export async function* stream(path, request, signal, metadata) {
  for await (const message of messages(path, request, signal, metadata)) yield message.result;
}

/**
 * Returns whether the member has confirmed that the session is over.
 * @param {string} session its token, with or without the secret
 */
export function signOutAtMember(session) {
  const headers = { 'jangada-console': '1', authorization: session };
  return fetch('/console/api/auth/sign-out', { method: 'POST', headers, keepalive: true, signal: AbortSignal.timeout(SIGN_OUT_TIMEOUT_MILLIS) })
    .then((response) => response.ok, () => false);
}

/**
 * @param {string} path
 * @param {object} request
 * @param {AbortSignal} signal
 * @param {Record<string, string>} [metadata]
 * @returns {AsyncGenerator<any>}
 */
async function* messages(path, request, signal, metadata) {
  const token = readToken();
  const headers = { 'content-type': 'application/json', 'jangada-console': '1', ...metadata, ...(token && { authorization: token }) };
  const response = await fetch(`/console/api/${path}`, { method: 'POST', headers, body: JSON.stringify(request), signal }).catch(disconnected);
  if (!response.body || response.headers.get('content-type') !== 'application/json') {
    if (response.status >= 500) disconnected(); // The response of a proxy.
    throw new ApiError((await response.text()).trim().slice(0, 300));
  }
  for await (const line of lines(response.body)) {
    const message = JSON.parse(line);
    if (message.error) {
      const status = typeof message.error === 'string' ? message : message.error;
      throw new ApiError(status.message, status.code);
    }
    yield message;
  }
}

/**
 * @param {ReadableStream<Uint8Array>} body
 * @returns {AsyncGenerator<string>}
 */
async function* lines(body) {
  const reader = body.getReader();
  const decoder = new TextDecoder();
  let pending = '';
  try {
    for (;;) {
      const { done, value } = await reader.read().catch(disconnected);
      if (done) break;
      const [first = '', ...others] = decoder.decode(value, { stream: true }).split('\n');
      pending += first;
      for (const next of others) {
        yield pending;
        pending = next;
      }
      if (pending.length > MESSAGE_CHARACTERS_MAX) throw new ApiError('the response exceeds the console\'s limit of 16 MiB; use the command line');
    }
    if (pending) yield pending;
  } finally {
    reader.cancel().catch(() => {}); // It fails only if the connection is already gone.
  }
}

/** @returns {never} */
function disconnected() {
  throw new ConnectionError();
}
