// Shows who is signed in, and changes the credential.
import { html } from './lit-html/lit-html.js';
import { rights } from './rights.js';
import { issuerGrant, pastedToken, session, signOut, useToken } from './session.js';
import { refresh } from './store.js';
import { dialog, icon, onSubmit, signInButton } from './widgets.js';

/** The server's name for the caller, which also covers a certificate or a token that a proxy forwards. */
function principal() {
  const name = rights().value?.principal;
  return name === 'anonymous' ? undefined : name;
}

/** @param {() => void} change */
function changeCredential(change) {
  change();
  dialog('token').querySelector('form')?.reset();
  dialog('token').close();
  refresh();
}

export function accountButton() {
  const name = principal() && (issuerGrant()?.name ?? principal());
  return html`
    <button class="account" title="Account" @click=${() => dialog('token').showModal()}>
      ${icon('lock')}<span>${name ?? (session.client ? 'Account' : 'Token')}</span>
    </button>`;
}

export function accountDialog() {
  /** @param {Record<string, string>} fields */
  const paste = ({ token }) => changeCredential(() => useToken(token.trim().replace(/^Bearer\s+/i, '')));
  return html`
    <dialog id="token" aria-labelledby="token-title">
      <form @submit=${onSubmit(paste)}>
        <h2 id="token-title">Account</h2>
        <p>${principal() ? html`Signed in as <b>${principal()}</b>.` : 'Not signed in.'}</p>
        ${session.client && !issuerGrant() ? html`<p>${signInButton()}</p>` : ''}
        <p>To use a static token or a JWT, paste it. The console keeps tokens for this browser tab only.</p>
        <label>Token<input name="token" type="password" autocomplete="off" required pattern="[ -~]+"></label>
        <footer>
          <button type="button" ?hidden=${!pastedToken() && !issuerGrant()} @click=${() => changeCredential(signOut)}>
            Sign out
          </button>
          <button type="button" @click=${() => dialog('token').close()}>Cancel</button>
          <button class="primary">Use token</button>
        </footer>
      </form>
    </dialog>`;
}
