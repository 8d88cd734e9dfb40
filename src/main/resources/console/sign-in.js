// Signs in with an OIDC issuer by authorization code with PKCE. The server verifies the resulting token.
/**
 * @typedef {object} Client The `console` section of the policy's issuer.
 * @property {string} issuer
 * @property {string} clientId
 * @property {string} scope
 * @property {string} audience
 * @property {boolean} usesIdToken
 * @property {string} tokenEndpoint
 */
/** @typedef {{token: string, refreshToken?: string, renewAtMs: number, name?: string, tokenEndpoint: string}} Grant */
/** @typedef {{state: string, nonce: string, verifier: string, tokenEndpoint: string, link: string}} Attempt */

const ATTEMPT = 'sign-in';
const RENEWAL_MARGIN_MS = 30_000;
const TIMEOUT_MS = 20_000;

const redirectUri = () => location.origin + location.pathname;

/** @param {Uint8Array} bytes */
const base64url = (bytes) =>
  btoa(String.fromCharCode(...bytes))
    .replaceAll('+', '-')
    .replaceAll('/', '_')
    .replaceAll('=', '');

const random = () => base64url(crypto.getRandomValues(new Uint8Array(32)));

/** Needs no signature check, because the token comes directly from the token endpoint. @param {string} jwt */
function claimsOf(jwt) {
  const payload = atob(jwt.split('.')[1].replaceAll('-', '+').replaceAll('_', '/'));
  return JSON.parse(new TextDecoder().decode(Uint8Array.from(payload, (character) => character.charCodeAt(0))));
}

/** @param {string} url @param {RequestInit} [options] */
async function fromIssuer(url, options) {
  const response = await fetch(url, { ...options, signal: AbortSignal.timeout(TIMEOUT_MS) }).catch(() => {
    throw new Error(`Cannot reach ${url}. Check that the issuer allows CORS requests from ${location.origin}.`);
  });
  const body = await response.json().catch(() => undefined);
  if (response.ok && body) return body;
  throw new Error(`${url} returned ${body?.error_description ?? body?.error ?? `HTTP ${response.status}`}`);
}

/** @param {Client} client */
async function discover({ issuer, tokenEndpoint }) {
  const found = await fromIssuer(`${issuer.replace(/\/$/, '')}/.well-known/openid-configuration`);
  if (found.issuer !== issuer) throw new Error(`The discovery document names another issuer, ${found.issuer}.`);
  const authorization = new URL(found.authorization_endpoint);
  if (!['https:', new URL(issuer).protocol].includes(authorization.protocol)) {
    throw new Error('The authorization endpoint of the issuer must use HTTPS.');
  }
  if (!tokenEndpoint && new URL(found.token_endpoint).origin !== new URL(issuer).origin) {
    throw new Error(`Add "token-endpoint: ${found.token_endpoint}" to the console section of the policy.`);
  }
  return { authorization, tokenEndpoint: tokenEndpoint || found.token_endpoint };
}

/** Leaves the page for the issuer. @param {Client} client @param {boolean} forceLogin */
export async function redirectToIssuer(client, forceLogin) {
  if (!isSecureContext) throw new Error('Signing in requires HTTPS. Open the console over HTTPS, or paste a token.');
  const { authorization, tokenEndpoint } = await discover(client);
  /** @type {Attempt} */
  const attempt = { state: random(), nonce: random(), verifier: random(), tokenEndpoint, link: location.hash };
  const challenge = await crypto.subtle.digest('SHA-256', new TextEncoder().encode(attempt.verifier));
  const parameters = {
    response_type: 'code',
    client_id: client.clientId,
    redirect_uri: redirectUri(),
    scope: client.scope,
    state: attempt.state,
    nonce: attempt.nonce,
    code_challenge: base64url(new Uint8Array(challenge)),
    code_challenge_method: 'S256',
    audience: client.audience,
    prompt: forceLogin ? 'login' : '',
  };
  for (const [name, value] of Object.entries(parameters)) if (value) authorization.searchParams.set(name, value);
  sessionStorage.setItem(ATTEMPT, JSON.stringify(attempt));
  location.replace(authorization);
}

export const hasIssuerResponse = () => new URLSearchParams(location.search).has('state');

/** Restores the link that the user opened, and exchanges the code in the URL. @param {Client} client */
export async function redeemCode(client) {
  const response = new URLSearchParams(location.search);
  /** @type {Attempt | null} */
  const attempt = JSON.parse(sessionStorage.getItem(ATTEMPT) ?? 'null');
  sessionStorage.removeItem(ATTEMPT);
  history.replaceState(null, '', location.pathname + (attempt?.link ?? ''));
  if (attempt?.state !== response.get('state') || (response.get('iss') ?? client.issuer) !== client.issuer) {
    throw new Error('The response does not belong to a sign-in from this tab. Sign in again.');
  }
  if (response.has('error')) throw new Error(response.get('error_description') ?? String(response.get('error')));
  const tokens = await requestTokens(client, attempt.tokenEndpoint, {
    grant_type: 'authorization_code',
    code: response.get('code') ?? '',
    redirect_uri: redirectUri(),
    code_verifier: attempt.verifier,
  });
  const claims = tokens.id_token ? claimsOf(tokens.id_token) : {};
  if (
    claims.iss !== client.issuer ||
    ![claims.aud].flat().includes(client.clientId) ||
    claims.nonce !== attempt.nonce
  ) {
    throw new Error('The issuer returned no ID token for this sign-in. Check that the client is an OIDC client.');
  }
  const name = claims.preferred_username ?? claims.email ?? claims.name;
  return grantOf(client, tokens, { name, tokenEndpoint: attempt.tokenEndpoint });
}

/** @param {Client} client @param {Grant} grant */
export async function renew(client, grant) {
  const parameters = { grant_type: 'refresh_token', refresh_token: grant.refreshToken ?? '' };
  return grantOf(client, await requestTokens(client, grant.tokenEndpoint, parameters), grant);
}

/** @param {Client} client @param {string} endpoint @param {Record<string, string>} parameters */
const requestTokens = ({ clientId }, endpoint, parameters) =>
  fromIssuer(endpoint, { method: 'POST', body: new URLSearchParams({ client_id: clientId, ...parameters }) });

/**
 * @param {Client} client @param {Record<string, string>} tokens
 * @param {Pick<Grant, 'name' | 'tokenEndpoint' | 'refreshToken'>} previous
 * @returns {Grant}
 */
function grantOf({ usesIdToken }, tokens, previous) {
  const token = usesIdToken ? tokens.id_token : tokens.access_token;
  if (!token) throw new Error('The issuer returned no token.');
  // A lifetime, unlike an expiry time, does not depend on the browser's clock being right.
  const { exp, iat } = tokens.id_token ? claimsOf(tokens.id_token) : { exp: 0, iat: 0 };
  const lifetimeMs = 1000 * ((!usesIdToken && Number(tokens.expires_in)) || exp - iat || 300);
  const renewAtMs = Date.now() + Math.max(lifetimeMs / 2, lifetimeMs - RENEWAL_MARGIN_MS);
  return { ...previous, token, refreshToken: tokens.refresh_token ?? previous.refreshToken, renewAtMs };
}
