/**
 * Service account token flags, named as in kube-apiserver. They must match on all processes that issue or verify
 * tokens.
 */
import type { TokenRules } from '../../gateway/access/token-rules.js';

export interface TokenFlags {
  readonly serviceAccountIssuer?: readonly string[];
  readonly serviceAccountSigningKeyFile?: string;
  readonly serviceAccountKeyFile?: readonly string[];
  readonly serviceAccountJwksUri?: string;
  readonly serviceAccountMaxTokenExpiration?: string;
}

/** Maps each flag's name to its value, which is undefined if the flag was not given. */
const tokenFlagValues = (flags: TokenFlags): Readonly<Record<string, string | undefined>> => ({
  '--service-account-issuer': flags.serviceAccountIssuer?.join(','),
  '--service-account-signing-key-file': flags.serviceAccountSigningKeyFile,
  '--service-account-key-file': flags.serviceAccountKeyFile?.join(','),
  '--service-account-jwks-uri': flags.serviceAccountJwksUri,
  '--service-account-max-token-expiration': flags.serviceAccountMaxTokenExpiration,
});

/** Returns undefined if no token flag is set. Throws a one-line Error. */
export async function loadTokenRules(flags: TokenFlags): Promise<TokenRules | undefined> {
  if (Object.values(tokenFlagValues(flags)).every((flag) => flag === undefined)) return undefined;
  return (await import('./token-keys.js')).parseTokenRules(flags);
}
