// Links to the consoles of other members.
import { html, nothing } from '../../shared/html.js';
import { userText } from '../ui/components.js';
import { memberName } from './health.js';

/**
 * A member chooses its own client URLs, so only those of the web count.
 * @param {import('../api/types.js').Member} member
 */
export function consoleUrls(member) {
  return member.clientUrls.filter((url) => /^https?:\/\/[^/]+$/.test(url)).map((url) => `${url}/console`);
}

/** @param {import('../api/types.js').ClusterState} state */
export function otherConsoles(state) {
  const links = state.members.filter((member) => member.id !== state.self).flatMap((member) => (
    consoleUrls(member).slice(0, 1).map((url) => html` <a href=${url} rel="noreferrer">${userText(memberName(member), 40)}</a>`)));
  return links.length > 0 ? html`<span class="consoles">The consoles of the other members:${links}</span>` : nothing;
}
