// The view and its parameters are in the URL's fragment, so links and the browser's history work.

/** @returns {{view: string, parameters: URLSearchParams}} */
export function currentRoute() {
  const [, view = '', query = ''] = /^#\/([a-z]*)\??(.*)$/.exec(location.hash) ?? [];
  return { view, parameters: new URLSearchParams(query) };
}

/**
 * @param {string} view
 * @param {Record<string, string>} [parameters] empty ones are left out
 */
export function linkTo(view, parameters = {}) {
  const query = new URLSearchParams(Object.entries(parameters).filter(([, value]) => value !== '')).toString();
  return `#/${view}${query && '?'}${query.replaceAll('%2F', '/')}`;
}
