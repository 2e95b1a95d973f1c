// The keys view: the list, the open key and the live changes.
import { html, nothing } from '../../shared/html.js';
import { memberName, selfOf } from '../cluster/health.js';
import { placeholder, userText } from '../ui/components.js';
import { readableParts, whyReadOnly } from './access.js';
import { liveChanges, suspendChanges } from './changes.js';
import { keyDetail } from './detail.js';
import { editor, hasDraft, NEW_KEY, startDraft } from './editor.js';
import { keyList } from './list.js';
import { currentScope, scopeLink } from './scope.js';

/**
 * @param {import('../api/types.js').ClusterState} state
 * @param {URLSearchParams} parameters
 */
export function keysView(state, parameters) {
  const scope = currentScope(parameters, state.access);
  const key = parameters.get('key') ?? '';
  const self = selfOf(state);
  const readOnly = whyReadOnly(state);
  const watchable = readableParts(state.access, scope).length === 0;
  if (!watchable) suspendChanges();
  const create = () => {
    location.hash = scopeLink(scope);
    startDraft(NEW_KEY, null, scope.prefix);
  };
  let detail = placeholder('Select a key to see its value and its history.');
  if (key) detail = keyDetail(state, key);
  else if (hasDraft(NEW_KEY)) detail = html`<h2>New key</h2>${editor(NEW_KEY, (saved) => (location.hash = scopeLink(scope, saved)))}`;
  return html`<div class="toolbar spread"><h1>Keys</h1>${readOnly ? html`<span class="remark">${readOnly}</span>` : html`<button class="primary" @click=${create}>New key</button>`}</div>
    ${self.report.leader ? nothing : html`<p class="notice warning" role="alert"><strong>${userText(memberName(self), 40)} knows no leader.</strong>
      You see its own copy of the keys, which may be out of date, and it cannot save changes.</p>`}
    <div class="split">
      ${keyList(state, scope, key)}
      <div class="stack">
        <section id="key-detail" class="card stack" aria-label="Key" tabindex="-1">${detail}</section>
        ${watchable ? liveChanges(state, scope) : nothing}
      </div>
    </div>`;
}
