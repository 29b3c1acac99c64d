/** Chooses among a user's ways to authenticate, in kubectl's order. */
import type { Clock } from '../../runtime/process/clock.js';
import type { KubeconfigEntry } from './kubeconfig-entry.js';
import type { Kubeconfig } from './load-kubeconfig.js';

/** What a user presents to the server. */
export interface Credentials {
  readonly authorization?: string | undefined;
  readonly cert?: string | undefined;
  readonly key?: string | undefined;
  /** Milliseconds since the epoch. Without it, they are read again after a few seconds. */
  readonly expiresAtMs?: number;
}

/** Each call reads the files, or runs the plugin, again. Rejects with one line. */
export type CredentialSource = () => Promise<Credentials>;

const CREDENTIAL_FIELDS: readonly string[] = [
  'token',
  'tokenFile',
  'username',
  'client-certificate',
  'client-certificate-data',
  'exec',
  'auth-provider',
];

export const hasCredentials = ({ fields }: Pick<KubeconfigEntry, 'fields'>): boolean =>
  CREDENTIAL_FIELDS.some((name) => fields[name]);

export function credentialSource(config: Kubeconfig, clock: Clock): CredentialSource {
  const { user } = config;
  let provider: CredentialSource | undefined;
  return async () => {
    const cert = user.content('client-certificate');
    const key = user.content('client-key');
    const own = { cert, key, authorization: authorizationOf(user) };
    if (own.authorization) return own;
    if (user.fields['exec'] && !(cert && key)) return (await import('./run-exec-plugin.js')).runExecPlugin(config);
    if (cert && !key) throw user.invalid('client-certificate needs a client-key');
    if (!user.fields['auth-provider']) return own;
    provider ??=
      user.child('auth-provider', user.name).text('name') === 'oidc'
        ? (await import('./oidc-auth-provider.js')).oidcAuthProvider(user, clock)
        : (await import('./auth-provider.js')).authProvider(config, clock);
    return { ...own, ...(await provider()) };
  };
}

function authorizationOf(user: KubeconfigEntry): string | undefined {
  const token = readToken(user).trim();
  if (token) return `Bearer ${token}`;
  const name = user.text('username');
  return name ? `Basic ${Buffer.from(`${name}:${user.text('password')}`).toString('base64')}` : undefined;
}

function readToken(user: KubeconfigEntry): string {
  const token = user.text('token');
  if (user.fields['token-file'] !== undefined) throw user.invalid('token-file is unknown: rename it to tokenFile');
  try {
    return user.content('tokenFile')?.trim() || token;
  } catch (error) {
    if (token) return token;
    throw error;
  }
}
