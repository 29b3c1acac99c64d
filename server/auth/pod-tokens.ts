/**
 * Issues tokens for pods and Secrets. Callers name the service account and the pod's node; the UIDs that the token also
 * needs are looked up here.
 */
import type { SecretTokens } from '../../actors/controllers/access/secret-tokens-controller.js';
import type { TokenIssuer } from '../../actors/node-links/token-issuer.js';
import type { ServiceAccountTokens } from '../../gateway/access/service-account-tokens.js';
import { nodeClaim } from '../../gateway/access/node-claim.js';
import type { ResourceCaches } from '../../runtime/views/resource-cache.js';
import { NotFoundError } from '../../schemas/errors.js';
import { keyOf } from '../../schemas/meta/object.js';
import { retainedFrom, retainedNameOf } from '../../schemas/federation/retained-objects.js';

type IssueRequest = Parameters<TokenIssuer['issue']>[0] | Parameters<SecretTokens['issue']>[0];

export function podTokens(tokens: ServiceAccountTokens, caches: ResourceCaches): TokenIssuer & SecretTokens {
  return {
    async issue({ namespace, serviceAccount, ...rest }: IssueRequest) {
      const accounts = await caches.of('serviceaccounts');
      // It lets the pod start, without the permissions of the deleted account.
      const retained = 'pod' in rest ? accounts.get(keyOf(namespace, retainedNameOf(serviceAccount))) : undefined;
      const entry = accounts.get(keyOf(namespace, serviceAccount)) ?? (retainedFrom(retained?.object) && retained);
      if (!entry) throw new NotFoundError({ group: '', resource: 'serviceaccounts', name: serviceAccount });
      const node = 'nodeName' in rest ? await nodeClaim(rest.nodeName, caches) : undefined;
      const isLegacy = 'secret' in rest;
      const identity = { name: entry.name, uid: entry.uid };
      return tokens.issue({ namespace, serviceAccount: identity, node, isLegacy, ...rest });
    },
  };
}
