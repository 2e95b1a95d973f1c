// Converts a value to and from text, JSON, hex and base64, without changing any byte that the user did not edit.
import { fromBase64, fromUtf8, hexByte, toBase64, toUtf8 } from '../api/bytes.js';
import { describeError } from '../ui/components.js';

/** @typedef {'Text' | 'JSON' | 'Hex' | 'Base64'} Format */

/** @type {Format[]} */
export const FORMATS = ['Text', 'JSON', 'Hex', 'Base64'];

const INDENT_LEVELS_MAX = 20;

/**
 * A text area reports every line break as LF, so a value is text only if all its line breaks are alike.
 * @param {Uint8Array} bytes
 * @returns {{text: string, lineBreak: string} | null} null for a binary value
 */
export function asText(bytes) {
  const raw = fromUtf8(bytes);
  if (raw === null) return null;
  const lineBreak = raw.includes('\r\n') ? '\r\n' : '\n';
  const text = raw.replaceAll('\r\n', '\n');
  return /[^\P{Cc}\t\n]/u.test(text) || text.replaceAll('\n', lineBreak) !== raw ? null : { text, lineBreak };
}

/**
 * @param {string} text
 * @returns {string} why the text is not JSON, or an empty string
 */
function jsonError(text) {
  try {
    JSON.parse(text.replace(/^\uFEFF/, ''));
    return '';
  } catch (error) {
    return describeError(error);
  }
}

/**
 * Returns the formats that can show a value, the most fitting first.
 * @param {Uint8Array} bytes
 * @returns {[Format, ...Format[]]}
 */
export function formatsFor(bytes) {
  const text = asText(bytes)?.text;
  if (text === undefined) return ['Hex', 'Base64'];
  if (jsonError(text)) return ['Text', 'Hex', 'Base64'];
  return /^\s*[[{]/.test(text) ? ['JSON', 'Text', 'Hex', 'Base64'] : ['Text', 'JSON', 'Hex', 'Base64'];
}

/**
 * @param {Uint8Array} bytes
 * @param {Format} format
 * @returns {string}
 * @throws {Error} if a binary value is wanted as text
 */
export function toEditable(bytes, format) {
  if (format === 'Base64') return toBase64(bytes);
  if (format === 'Hex') return Array.from(bytes, (byte, index) => hexByte(byte) + (index % 16 === 15 ? '\n' : ' ')).join('').trimEnd();
  const text = asText(bytes)?.text;
  if (text === undefined) throw new Error('the value is binary, so it can be edited only as hex or base64');
  return text;
}

/**
 * @param {string} text
 * @param {Format} format
 * @param {string} lineBreak
 * @returns {Uint8Array}
 * @throws {Error} if the text is not in that format
 */
export function fromEditable(text, format, lineBreak) {
  if (format === 'Base64') {
    try {
      return fromBase64(text);
    } catch {
      throw new Error('the value is not valid base64');
    }
  }
  if (format === 'Hex') {
    const digits = text.replace(/\s/g, '');
    if (digits.length % 2 === 1 || /[^0-9a-f]/i.test(digits)) throw new Error('the value must be pairs of hexadecimal digits');
    return Uint8Array.from(digits.match(/../g) ?? [], (pair) => parseInt(pair, 16));
  }
  const error = format === 'JSON' && jsonError(text);
  if (error) throw new Error(`the value is not valid JSON: ${error}`);
  return toUtf8(text.replaceAll('\n', lineBreak));
}

/**
 * Indents JSON token by token. Parsing it would round large numbers and drop duplicate names.
 * @param {string} json
 */
export function indentJson(json) {
  let depth = 0;
  const newLine = () => `\n${'  '.repeat(Math.min(depth, INDENT_LEVELS_MAX))}`;
  return json.replace(/"(?:[^"\\]|\\.)*(?:"|\\?$)|\{\s*\}|\[\s*\]|[{}[\],:]|\s+/g, (token) => {
    if (token === '{' || token === '[') {
      depth++;
      return token + newLine();
    }
    if (token === '}' || token === ']') {
      depth--;
      return newLine() + token;
    }
    if (token === ',') return token + newLine();
    return token === ':' ? ': ' : token.trim();
  });
}
