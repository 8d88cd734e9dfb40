// The credential of this browser tab: a pasted token, or one from the issuer.
import { hasIssuerResponse, redeemCode, redirectToIssuer, renew } from './sign-in.js';

/** @import { Client, Grant } from './sign-in.js' */

export const session = {
  /** Null unless the policy defines sign-in. */
  client: /** @type {Client | null} */ (null),
  /** Why the last sign-in failed. While it is set, only the user starts another, so there is no redirect loop. */
  error: /** @type {unknown} */ (undefined),
};

/** @type {Promise<void> | undefined} */
let renewal;
/** @type {Promise<void> | undefined} */
let redirect;

export const pastedToken = () => sessionStorage.getItem('token') ?? '';

/** @returns {Grant | null} */
export const issuerGrant = () => JSON.parse(sessionStorage.getItem('grant') ?? 'null');

/** @param {Grant | null} grant */
const storeGrant = (grant) => sessionStorage.setItem('grant', JSON.stringify(grant));

const isSignedOut = () => sessionStorage.getItem('signed-out') !== null;

/** Loads the sign-in settings, and completes a sign-in if the issuer has redirected to this page. */
export async function openSession() {
  // If the server is unreachable, the first API call reports that.
  session.client = await fetch('console/sign-in').then(
    (response) => (response.ok ? response.json() : null),
    () => null,
  );
  if (!session.client || !hasIssuerResponse()) return;
  try {
    storeGrant(await redeemCode(session.client));
    for (const name of ['token', 'signed-out']) sessionStorage.removeItem(name);
  } catch (error) {
    session.error = error;
  }
}

/** Returns the token for the next call, or an empty string. Concurrent calls share one renewal. */
export async function bearerToken() {
  const grant = issuerGrant();
  if (grant && Date.now() >= grant.renewAtMs) {
    const { client } = session;
    renewal ??= Promise.resolve(client && grant.refreshToken ? renew(client, grant) : null)
      .catch(() => undefined) // The next call that needs a token signs in again.
      .then((next) => {
        if (issuerGrant()?.token === grant.token) storeGrant(next ?? null);
        renewal = undefined;
      });
    await renewal;
  }
  return pastedToken() || (issuerGrant()?.token ?? '');
}

/** Redirects to the issuer, or sets `session.error`. */
export async function signIn() {
  if (!session.client) return;
  redirect ??= redirectToIssuer(session.client, isSignedOut()).catch((error) => {
    session.error = error;
    redirect = undefined;
  });
  await redirect;
}

/** Call it when the server rejects a call that had no token. */
export async function signInIfExpected() {
  if (!session.error && !isSignedOut()) await signIn();
}

/** @param {string} token */
export function useToken(token) {
  sessionStorage.setItem('token', token);
  storeGrant(null);
  session.error = undefined;
}

/** Forgets the tokens. The issuer's own session continues. */
export function signOut() {
  useToken('');
  sessionStorage.setItem('signed-out', '');
}
