/** Where well-known identity providers need something other than the standard's defaults. Pure. */
import type { JsonObject } from '../../../schemas/patch/json-value.js';

export interface ProviderQuirks {
  /** Not requested by default, although the provider lists them. */
  readonly unwantedScopes?: readonly string[];
  /** Added to the authorization request. */
  readonly parameters?: Readonly<Record<string, string>>;
  /** Whether revoking one refresh token would end the user's other logins too, including kubectl's. */
  readonly revokesAllTokens?: boolean;
}

export function quirksOf({ issuer, authorization_endpoint: endpoint }: JsonObject): ProviderQuirks {
  // Google issues a refresh token only on this request, and only together with its consent screen.
  if (issuer === 'https://accounts.google.com')
    return { parameters: { access_type: 'offline', prompt: 'consent' }, revokesAllTokens: true };
  // Keycloak issues refresh tokens anyway. With this scope, it refuses users who lack the role of that name.
  if (typeof endpoint === 'string' && endpoint.endsWith('/protocol/openid-connect/auth'))
    return { unwantedScopes: ['offline_access'] };
  return {};
}
