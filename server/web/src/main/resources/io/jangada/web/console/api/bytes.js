// Converts between bytes and their forms as text.

/** @param {string} text */
export function fromBase64(text = '') {
  const binary = atob(text);
  const bytes = new Uint8Array(binary.length);
  for (let i = 0; i < bytes.length; i++) bytes[i] = binary.charCodeAt(i);
  return bytes;
}

/** @param {Uint8Array} bytes */
export function toBase64(bytes) {
  let binary = '';
  for (let i = 0; i < bytes.length; i += 8192) binary += String.fromCharCode(...bytes.subarray(i, i + 8192));
  return btoa(binary);
}

/** @param {string} text */
export function toUtf8(text) {
  return new TextEncoder().encode(text);
}

/**
 * Keeps a byte order mark.
 * @param {Uint8Array} bytes
 * @returns {string | null} null if the bytes are not UTF-8
 */
export function fromUtf8(bytes) {
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    return null;
  }
}

/** @param {number} byte */
export function hexByte(byte) {
  return byte.toString(16).padStart(2, '0');
}

/**
 * Returns a key in the notation of the page: text, with \xNN for each byte that would be invisible and \\ for a backslash.
 * @param {string} base64
 */
export function keyToText(base64) {
  const bytes = fromBase64(base64);
  /** @param {Uint8Array} part */
  const escape = (part) => Array.from(part, (byte) => `\\x${hexByte(byte)}`).join('');
  const text = fromUtf8(bytes)?.replaceAll('\\', '\\\\').replace(/[\p{C}\p{Zl}\p{Zp}]/gu, (hidden) => escape(toUtf8(hidden)));
  return text ?? atob(base64).replaceAll('\\', '\\\\').replace(/[^ -~]/g, (byte) => `\\x${hexByte(byte.charCodeAt(0))}`);
}

/**
 * The inverse of keyToText. A backslash that starts no escape stands for itself.
 * @param {string} text
 * @returns {string} base64
 */
export function keyFromText(text) {
  const parts = text.split(/(\\x[0-9a-fA-F]{2}|\\\\)/).map((part, index) => {
    if (index % 2 === 0) return [...toUtf8(part)];
    return [part === '\\\\' ? 0x5c : parseInt(part.slice(2), 16)];
  });
  return toBase64(Uint8Array.from(parts.flat()));
}

/**
 * Returns the range of all keys with a prefix.
 * @param {string} prefix base64
 * @returns {Required<import('./types.js').Span>}
 */
export function prefixSpan(prefix) {
  const unbounded = btoa('\0');
  const bytes = fromBase64(prefix);
  const last = bytes.findLastIndex((byte) => byte !== 0xff);
  const end = bytes.slice(0, last + 1).map((byte, index) => (index === last ? byte + 1 : byte));
  return { key: prefix || unbounded, range_end: toBase64(end) || unbounded };
}
