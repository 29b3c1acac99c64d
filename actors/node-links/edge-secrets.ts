/**
 * The Secrets and ConfigMaps that Ingresses and Gateways name: every node that serves may have their certificates, authorities and the hashes of their users' passwords, and nothing
 * else of them.
 */
import type { Views, ViewSpec } from '../../runtime/views/view.js';
import { mentionedSecrets } from '../../schemas/edge/ingress/mentioned-secrets.js';
import { isHash } from '../../schemas/edge/read-users.js';
import { gatewayAuthorities, gatewaySecrets, policyAuthorities } from '../../schemas/edge/gateway/gateway-secrets.js';
import { ingressFeed } from '../../schemas/messages/edge-feeds.js';
import { backendPolicyFeed, gatewayFeed, listenerSetFeed } from '../../schemas/messages/gateway-feeds.js';
import type { NodeFeed } from '../../schemas/messages/node-link-feeds.js';
import { edgeNodeFeed, isEdgeNode } from '../../schemas/messages/edge-node-feed.js';
import type { ConfigMap, ObjectKey, Secret } from '../../schemas/meta/object.js';

const namedSecrets: ViewSpec<readonly ObjectKey[]> = {
  type: ingressFeed.type,
  project(ingress, key) {
    const item = ingressFeed.project(ingress);
    const keys = item ? mentionedSecrets(key, item) : [];
    return keys.length > 0 ? keys : undefined;
  },
  indexes: { secret: (keys) => keys },
};

type NamedBy<Item> = (key: ObjectKey, item: Item) => readonly ObjectKey[];

const namedIn = <Item>(feed: NodeFeed<Item>, namedBy: NamedBy<Item>): ViewSpec<readonly ObjectKey[]> => ({
  type: feed.type,
  project(object, key) {
    const item = feed.project(object);
    return item && namedBy(key, item);
  },
  indexes: { secret: (keys) => keys },
});

const secretsOfGateways = [namedIn(gatewayFeed, gatewaySecrets), namedIn(listenerSetFeed, gatewaySecrets)];
const authoritiesOfGateways = [namedIn(gatewayFeed, gatewayAuthorities), namedIn(backendPolicyFeed, policyAuthorities)];

export class EdgeSecrets {
  constructor(private readonly views: Views) {}

  /** Where some nodes are labelled to serve, others may read nothing. */
  async isNamedFor(node: string, key: ObjectKey): Promise<boolean> {
    const labelled = await this.views.of<true>(edgeNodeFeed);
    return isEdgeNode(new Map(labelled.all()), node) && this.#isNamed(key);
  }

  /** The same for authorities in a ConfigMap. */
  async isTrustedFor(node: string, key: ObjectKey): Promise<boolean> {
    const labelled = await this.views.of<true>(edgeNodeFeed);
    return isEdgeNode(new Map(labelled.all()), node) && this.#isIn(authoritiesOfGateways, key);
  }

  async #isIn(specs: readonly ViewSpec<readonly ObjectKey[]>[], key: ObjectKey): Promise<boolean> {
    for (const spec of specs) {
      const view = await this.views.of(spec).catch(() => undefined); // Nobody has defined them.
      if (view && !view.by('secret', key).next().done) return true;
    }
    return false;
  }

  async #isNamed(key: ObjectKey): Promise<boolean> {
    if (await this.#isIn(secretsOfGateways, key)) return true;
    const view = await this.views.of(namedSecrets);
    const isThere = () => !view.by('secret', key).next().done;
    if (isThere()) return true;
    await view.fresh(); // The node may have heard of the Ingress first.
    return isThere();
  }
}

const FIELDS = ['tls.crt', 'tls.key', 'auth', 'ca.crt', 'ca.crl'];

export const edgeFieldsOf = (secret: Secret): Secret => ({
  ...secret,
  data: Object.fromEntries(
    Object.entries(secret.data ?? {}).filter(([name, value]) => FIELDS.includes(name) || isHash(value)),
  ),
});

export const edgeAuthoritiesOf = ({ data, ...configMap }: ConfigMap): ConfigMap => ({
  ...configMap,
  data: Object.fromEntries(Object.entries(data ?? {}).filter(([name]) => name === 'ca.crt')),
});
