/** OpenID Connect discovery, which lets other systems verify service account tokens themselves. */
import { parseHost, isWildcardHost } from '../../schemas/addresses/listen-address.js';
import type { ApiRequest, ApiResponse } from '../api-request.js';
import { bytesResponse } from '../respond.js';

/** Signs service account tokens. */
export interface TokenSigner {
  readonly issuer: string;
  /** JSON web keys. */
  readonly keys: readonly object[];
  /** The published JWKS URL, if it is not this server's own. */
  readonly keysUrl?: string | undefined;
}

export const CONFIGURATION_PATH = '/.well-known/openid-configuration';
export const KEYS_PATH = '/openid/v1/jwks';

/** The host that the client used to reach this server. Pods and external users may have no address in common. */
function dialledAddress({ headers }: ApiRequest): string | undefined {
  const authority = headers[':authority'] ?? headers['host'];
  if (typeof authority !== 'string') return undefined;
  return isWildcardHost(parseHost(authority) ?? '') ? undefined : authority;
}

/** `advertised` is the server's `host:port`, for requests that name no usable host. */
export function configurationAnswer(signer: TokenSigner, request: ApiRequest, advertised: string): ApiResponse {
  const { issuer, keys, keysUrl } = signer;
  return answer('application/json', {
    issuer,
    jwks_uri: keysUrl ?? `https://${dialledAddress(request) ?? advertised}${KEYS_PATH}`,
    response_types_supported: ['id_token'],
    subject_types_supported: ['public'],
    id_token_signing_alg_values_supported: [...new Set(keys.map((key) => (key as { alg?: string }).alg))],
  });
}

export const keysAnswer = ({ keys }: TokenSigner): ApiResponse => answer('application/jwk-set+json', { keys });

const answer = (type: string, value: object): ApiResponse =>
  bytesResponse(200, Buffer.from(JSON.stringify(value)), type, { 'cache-control': 'public, max-age=3600' });
