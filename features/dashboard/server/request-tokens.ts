/** The requests to an OpenID Connect provider's token and revocation endpoints. Loaded at the first login. */
import * as oauth from 'oauth4webapi';
import { ServiceUnavailableError, UnauthorizedError } from '../../../schemas/errors.js';
import type { JsonObject } from '../../../schemas/patch/json-value.js';
import { ISSUER_ALGORITHMS, LEEWAY_SECONDS, parseWebToken } from '../../../gateway/access/jwt/web-token.js';
import type { OidcSettings, OidcTokens, Post } from './oidc-client.js';

const REASON_CHARACTERS_MAX = 300;

/** Throws UnauthorizedError if the provider refuses the grant, or returns another issuer's or client's ID token. */
export async function requestTokens(
  document: JsonObject,
  { clientId, clientSecret }: OidcSettings,
  grantType: string,
  grant: Record<string, string>,
  post: Post,
): Promise<OidcTokens> {
  const server = {
    ...(document as oauth.AuthorizationServer),
    id_token_signing_alg_values_supported: ISSUER_ALGORITHMS,
  };
  const client = { client_id: clientId, [oauth.clockTolerance]: LEEWAY_SECONDS };
  let tokens!: OidcTokens;
  const response = await oauth.genericTokenEndpointRequest(
    server,
    client,
    authOf(server, clientSecret()),
    grantType,
    grant,
    {
      async [oauth.customFetch](url, { headers, body }) {
        tokens = tokensOf(await post({ url, headers, form: body }));
        // The library requires an access token and `iat`, but Kubernetes does not. An ID token without
        // `iat` is left to the API server, which verifies every ID token.
        const isDated = parseWebToken(tokens.idToken)?.claims['iat'] !== undefined;
        return Response.json({
          access_token: 'unused',
          token_type: 'bearer',
          ...(isDated && { id_token: tokens.idToken }),
        });
      },
    },
  );
  await oauth.processGenericTokenEndpointResponse(server, client, response).catch((error: Error) => {
    throw new UnauthorizedError(`The identity provider's ID token is invalid: ${error.message}`);
  });
  return tokens;
}

/** RFC 7009. Throws unless the provider confirms. */
export async function revokeToken(
  document: JsonObject,
  { clientId, clientSecret }: OidcSettings,
  token: string,
  post: Post,
): Promise<void> {
  const server = document as oauth.AuthorizationServer;
  await oauth.revocationRequest(server, { client_id: clientId }, authOf(server, clientSecret()), token, {
    additionalParameters: { token_type_hint: 'refresh_token' },
    async [oauth.customFetch](url, { headers, body }) {
      const { status, json } = await post({ url, headers, form: body });
      if (status >= 300) throw new Error(reasonIn(json) || `status ${status}`);
      return new Response();
    },
  });
}

function reasonIn({ error, error_description: description }: JsonObject): string {
  return [error, description]
    .filter((text) => typeof text === 'string')
    .join(': ')
    .slice(0, REASON_CHARACTERS_MAX);
}

function tokensOf({ status, json }: Awaited<ReturnType<Post>>): OidcTokens {
  const { id_token: idToken, refresh_token: refreshToken } = json;
  if (status === 200 && typeof idToken === 'string')
    return { idToken, refreshToken: typeof refreshToken === 'string' ? refreshToken : undefined };
  const reason = reasonIn(json) || (status === 200 ? 'no ID token' : `status ${status}`);
  const message = `The identity provider refused the login: ${reason}`;
  throw status >= 500 || status === 429 ? new ServiceUnavailableError(message) : new UnauthorizedError(message);
}

/** Basic authentication is the standard's default. */
function authOf(server: oauth.AuthorizationServer, secret: string | undefined): oauth.ClientAuth {
  if (secret === undefined) return oauth.None();
  if ([server.token_endpoint_auth_methods_supported].flat().includes('client_secret_post'))
    return oauth.ClientSecretPost(secret);
  // The library's ClientSecretBasic also escapes `-`, `_` and `.`, which fails with a provider that does not decode.
  return (_, { client_id: id }, form, headers) => {
    form.set('client_id', id);
    headers.set('authorization', `Basic ${btoa([id, secret].map(encodeURIComponent).join(':'))}`);
  };
}
