/** The browser's part of an OIDC login: the redirect with a PKCE challenge, and the return from the provider. */
import { dashboardPaths, type OidcStart } from '../../schemas/dashboard/protocol.js';
import { callListener, logIn } from '../api/session.js';

interface Attempt {
  readonly state: string;
  readonly nonce: string;
  readonly verifier: string;
  readonly returnTo: string;
}

const STORAGE_KEY = 'troupe.oidc';

const base64url = (bytes: Uint8Array): string =>
  btoa(String.fromCharCode(...bytes))
    .replaceAll('+', '-')
    .replaceAll('/', '_')
    .replaceAll('=', '');

const randomText = (): string => base64url(crypto.getRandomValues(new Uint8Array(32)));

export async function redirectToProvider(): Promise<void> {
  const url = new URL((await callListener<OidcStart>('POST', dashboardPaths.oidc)).url);
  const [state, nonce, verifier] = [randomText(), randomText(), randomText()];
  const digest = await crypto.subtle.digest('SHA-256', new TextEncoder().encode(verifier));
  const query = { state, nonce, code_challenge: base64url(new Uint8Array(digest)), code_challenge_method: 'S256' };
  for (const [name, value] of Object.entries(query)) url.searchParams.set(name, value);
  const attempt: Attempt = { state, nonce, verifier, returnTo: location.href };
  sessionStorage.setItem(STORAGE_KEY, JSON.stringify(attempt));
  location.assign(url);
}

/** Accepts only the answer to a login that this tab has started. */
export async function finishOidcLogin(): Promise<void> {
  const answer = new URLSearchParams(location.search);
  const attempt = JSON.parse(sessionStorage.getItem(STORAGE_KEY) ?? 'null') as Attempt | null;
  sessionStorage.removeItem(STORAGE_KEY);
  history.replaceState(null, '', attempt?.returnTo ?? '/');
  if (!attempt || answer.get('state') !== attempt.state)
    throw new Error('This tab did not start that login. Try again.');
  const code = answer.get('code');
  if (code === null)
    throw new Error(
      `The identity provider refused the login: ${answer.get('error_description') ?? answer.get('error')}`,
    );
  await logIn({ method: 'oidc', code, verifier: attempt.verifier, nonce: attempt.nonce });
}
