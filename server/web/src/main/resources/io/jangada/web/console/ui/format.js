// Formats numbers and times for display.

/** @param {string | number | bigint} value an integer */
export function formatInteger(value) {
  return BigInt(value).toLocaleString('en-US');
}

/** @param {number} value */
export function formatDecimal(value) {
  return value.toLocaleString('en-US', { maximumSignificantDigits: 3, notation: 'compact' });
}

/** @param {number} bytes */
export function formatBytes(bytes) {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB', 'EiB'];
  const power = bytes < 1024 ? 0 : Math.floor(Math.log2(bytes) / 10);
  return `${Number((bytes / 1024 ** power).toFixed(1))} ${units[power]}`;
}

/** @param {number} seconds a whole number */
export function formatDuration(seconds) {
  if (seconds < 60) return `${seconds} s`;
  if (seconds < 3600) return `${Math.floor(seconds / 60)} min ${seconds % 60} s`;
  if (seconds < 86_400) return `${Math.floor(seconds / 3600)} h ${Math.floor(seconds / 60) % 60} min`;
  return `${formatInteger(Math.floor(seconds / 86_400))} d ${Math.floor(seconds / 3600) % 24} h`;
}

/**
 * Returns the local time, with the date unless it is today.
 * @param {number} epochMillis
 */
export function formatTime(epochMillis) {
  const time = new Date(epochMillis);
  const clock = time.toLocaleTimeString('en-GB');
  return time.toDateString() === new Date().toDateString() ? clock : `${time.toLocaleDateString('en-GB', { day: 'numeric', month: 'short' })} ${clock}`;
}

/**
 * Returns a lease ID in hexadecimal, as the command line prints it.
 * @param {string} id signed and decimal, as in the API
 */
export function formatLeaseId(id) {
  return BigInt.asUintN(64, BigInt(id)).toString(16).padStart(16, '0');
}

/**
 * @param {string} text
 * @param {number} lengthMax
 */
export function shorten(text, lengthMax) {
  return text.length <= lengthMax ? text : `${text.slice(0, lengthMax - 1)}…`;
}
