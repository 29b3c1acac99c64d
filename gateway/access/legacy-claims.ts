/**
 * The claims of a token stored in a Secret. It has no expiry and uses Kubernetes' legacy claim names, because
 * applications parse them.
 */
import type { JsonObject } from '../../schemas/patch/json-value.js';
import type { TokenSubject } from '../verbs/token-request.js';
import type { Claims } from './service-account-claims.js';

const ISSUER = 'kubernetes/serviceaccount';
const PREFIX = 'kubernetes.io/serviceaccount/';

export const isLegacyToken = ({ iss }: JsonObject): boolean => iss === ISSUER;

/** Kubernetes omits the Secret's UID. It is included here so that recreating the Secret does not revive the token. */
export function legacyClaims({ namespace, serviceAccount, secret }: TokenSubject): JsonObject {
  return {
    iss: ISSUER,
    [`${PREFIX}namespace`]: namespace,
    [`${PREFIX}secret.name`]: secret?.name,
    [`${PREFIX}secret.uid`]: secret?.uid,
    [`${PREFIX}service-account.name`]: serviceAccount.name,
    [`${PREFIX}service-account.uid`]: serviceAccount.uid,
    sub: `system:serviceaccount:${namespace}:${serviceAccount.name}`,
  };
}

/** Converts verified legacy claims to the current format. The token is valid only for the API's audiences, `aud`. */
export function convertLegacyClaims(claims: JsonObject, iss: string, aud: readonly string[]): Claims {
  const claim = (name: string) => String(claims[PREFIX + name]);
  const identity = (kind: string) => ({ name: claim(`${kind}.name`), uid: claim(`${kind}.uid`) });
  const bound = { serviceaccount: identity('service-account'), secret: identity('secret') };
  const times = { iat: 0, nbf: 0, exp: Number.POSITIVE_INFINITY };
  return {
    iss,
    aud,
    sub: String(claims['sub']),
    ...times,
    'kubernetes.io': { namespace: claim('namespace'), ...bound },
  };
}
