/**
 * The `auth-provider` named `oidc`. Like kubectl, it saves refreshed tokens in the kubeconfig, because a provider may
 * accept each refresh token only once, and end the login if one is used again.
 */
import { statSync } from 'node:fs';
import { isMap, isSeq, parseDocument } from 'yaml';
import type { Clock } from '../../runtime/process/clock.js';
import { editLockedFile } from '../../runtime/process/locked-file.js';
import type { CredentialSource } from './credential-source.js';
import type { KubeconfigEntry } from './kubeconfig-entry.js';
import { reloadUser } from './load-kubeconfig.js';
import { type OidcTokens, refreshOidcTokens } from './refresh-oidc-tokens.js';
import { withRefreshLock } from './with-refresh-lock.js';

/** A token is not sent if it could expire on its way. */
const EXPIRY_MARGIN_MS = 10_000;

const configOf = (user: KubeconfigEntry): KubeconfigEntry =>
  user.child('auth-provider', user.name).child('config', user.name);

export function oidcAuthProvider(user: KubeconfigEntry, clock: Clock): CredentialSource {
  /** Serves if the kubeconfig is read-only. */
  let unsaved = '';
  // Another command may have refreshed the tokens since. A pipe cannot be read again.
  const isFile = (): boolean => statSync(user.file, { throwIfNoEntry: false })?.isFile() ?? false;
  const readConfig = (): KubeconfigEntry => configOf((isFile() && reloadUser(user)) || user);
  const findValid = (config: KubeconfigEntry): string | undefined =>
    [config.text('id-token'), unsaved].find((token) => expiryMsOf(token) - EXPIRY_MARGIN_MS > clock.now());
  const refresh = async (): Promise<string> => {
    const config = readConfig();
    const valid = findValid(config);
    if (valid) return valid;
    const tokens = await refreshOidcTokens(config).catch((error: Error) => {
      throw new Error(`the kubeconfig's auth-provider failed: ${error.message}`);
    });
    try {
      if (!isFile()) throw new Error('it is not a regular file');
      await editLockedFile(user.file, (text) => withTokens(text, user.name, tokens));
    } catch (error) {
      if (tokens['refresh-token'] !== config.text('refresh-token'))
        throw new Error(`failed to save the new refresh token in ${user.file}: ${(error as Error).message}`);
      unsaved = tokens['id-token'];
    }
    return tokens['id-token'];
  };
  return async () => {
    const token = findValid(readConfig()) ?? (await withRefreshLock(user.file, clock, refresh));
    return { authorization: `Bearer ${token}` };
  };
}

/** Not a number unless the token has an expiry. The API server verifies the token. */
function expiryMsOf(token: string): number {
  try {
    return Number(JSON.parse(Buffer.from(token.split('.')[1] ?? '', 'base64url').toString()).exp) * 1000;
  } catch {
    return Number.NaN;
  }
}

/** Keeps comments, and the spelling of all other values. */
function withTokens(text: string, name: string, tokens: OidcTokens): string {
  const document = parseDocument(text, { schema: 'failsafe' });
  const users = document.get('users');
  const user = isSeq(users) ? users.items.find((item) => isMap(item) && item.get('name') === name) : undefined;
  if (!isMap(user)) throw new Error(`it no longer has the user ${name}`);
  for (const [key, value] of Object.entries(tokens)) {
    // Quoted, because the file may be JSON, and a token may look like a number.
    const quoted = (word: string) => Object.assign(document.createNode(word), { type: 'QUOTE_DOUBLE' });
    const config = user.getIn(['user', 'auth-provider', 'config']);
    if (!isMap(config)) throw new Error(`the user ${name} has no auth-provider of its own`);
    config.set(quoted(key), quoted(value));
  }
  return document.toString({ lineWidth: 0, indentSeq: !/^- /m.test(text) });
}
