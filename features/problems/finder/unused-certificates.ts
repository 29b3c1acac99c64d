/** Recognizes the TLS Secret that a stack's former domain has left. */
import type { X509Certificate } from 'node:crypto';
import { gatewaySecrets } from '../../../networking/gateway-api/gateway-secrets.js';
import { referencedSecrets } from '../../../networking/ingress/referenced-secrets.js';
import type { CacheEntry } from '../../../runtime/views/resource-cache.js';
import { domainSecretName } from '../../../schemas/domains/issuance.js';
import { referencedConfig } from '../../../schemas/kinds/pod/pod-config-references.js';
import { gatewayFeed, listenerSetFeed } from '../../../schemas/messages/gateway-feeds.js';
import { ingressFeed } from '../../../schemas/messages/ingress-feeds.js';
import type { NodeFeed } from '../../../schemas/messages/node-link-feeds.js';
import { type KubeObject, keyOf, type ObjectKey, type Pod } from '../../../schemas/meta/object.js';
import type { ListLookup } from './finding.js';

interface SecretUser {
  readonly type: string;
  readonly isAcrossNamespaces: boolean;
  readonly secretsOf: (entry: CacheEntry) => readonly ObjectKey[];
}

function userOf<Item>(
  feed: NodeFeed<Item>,
  namedBy: (key: ObjectKey, item: Item) => ObjectKey[],
): Omit<SecretUser, 'isAcrossNamespaces'> {
  function secretsOf({ key, object }: CacheEntry): ObjectKey[] {
    const item = feed.project(object);
    return item ? namedBy(key, item) : [];
  }
  return { type: feed.type, secretsOf };
}

const secretsOfPod = ({ object }: CacheEntry): ObjectKey[] =>
  [...referencedConfig(object as Pod)].flatMap((id) => (id.startsWith('Secret/') ? id.slice('Secret/'.length) : []));

const USERS: readonly SecretUser[] = [
  { ...userOf(ingressFeed, referencedSecrets), isAcrossNamespaces: false },
  { ...userOf(gatewayFeed, gatewaySecrets), isAcrossNamespaces: true },
  { ...userOf(listenerSetFeed, gatewaySecrets), isAcrossNamespaces: true },
  { type: 'pods', secretsOf: secretsOfPod, isAcrossNamespaces: false },
];
const secretsByEntry = new WeakMap<CacheEntry, readonly ObjectKey[]>();

/** Other TLS Secrets count as used, because a controller may read them through the API. */
export async function isLeftByDomain(
  { metadata: { namespace, name } }: KubeObject,
  certificate: X509Certificate,
  list: ListLookup,
): Promise<boolean> {
  const host = name.slice(name.indexOf('.') + 1);
  if (name !== domainSecretName(host) || certificate.checkHost(host) === undefined) return false;
  for (const { type, secretsOf, isAcrossNamespaces } of USERS)
    for (const entry of await list(type, isAcrossNamespaces ? undefined : namespace))
      if (secretsByEntry.getOrInsertComputed(entry, secretsOf).includes(keyOf(namespace, name))) return false;
  return true;
}
