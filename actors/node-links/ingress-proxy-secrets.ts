/**
 * Authorizes ingress proxy nodes to read the Secrets and ConfigMaps that Ingresses and Gateways reference. They get
 * only certificates with their keys, CAs and password hashes, and no other entries. A node in a site may read only
 * those of its site's routes.
 */
import type { Views, ViewSpec } from '../../runtime/views/view.js';
import { referencedSecrets } from '../../networking/ingress/referenced-secrets.js';
import { isHash } from '../../networking/proxy/read-users.js';
import {
  gatewayCaConfigMaps,
  gatewaySecrets,
  policyCaConfigMaps,
} from '../../networking/gateway-api/gateway-secrets.js';
import { ingressFeed } from '../../schemas/messages/ingress-feeds.js';
import { backendPolicyFeed, gatewayFeed, listenerSetFeed } from '../../schemas/messages/gateway-feeds.js';
import { ingressProxyNodeFeed, isIngressProxyNode } from '../../schemas/messages/ingress-proxy-node-feed.js';
import type { ConfigMap, ObjectKey, Secret } from '../../schemas/meta/object.js';
import type { NodeFeed } from '../../schemas/messages/node-link-feeds.js';
import type { LazySiteFeeds } from './feeds/sites/lazy-site-feeds.js';
import type { NodeSites } from './sites/node-sites.js';

const namedSecrets: ViewSpec<readonly ObjectKey[]> = {
  type: ingressFeed.type,
  project(ingress, key) {
    const item = ingressFeed.project(ingress);
    const keys = item ? referencedSecrets(key, item) : [];
    return keys.length > 0 ? keys : undefined;
  },
  fallback: () => undefined,
  indexes: { secret: (keys) => keys },
};

type NamedBy<Item> = (key: ObjectKey, item: Item) => readonly ObjectKey[];

const namedIn = <Item>(feed: NodeFeed<Item>, namedBy: NamedBy<Item>): ViewSpec<readonly ObjectKey[]> => ({
  type: feed.type,
  project(object, key) {
    const item = feed.project(object);
    return item && namedBy(key, item);
  },
  fallback: () => undefined,
  indexes: { secret: (keys) => keys },
});

const secretsOfGateways = [namedIn(gatewayFeed, gatewaySecrets), namedIn(listenerSetFeed, gatewaySecrets)];
const caBundlesOfGateways = [namedIn(gatewayFeed, gatewayCaConfigMaps), namedIn(backendPolicyFeed, policyCaConfigMaps)];

export class IngressProxySecrets {
  constructor(
    private readonly views: Views,
    private readonly sites: NodeSites,
    private readonly siteFeeds: LazySiteFeeds,
  ) {}

  /** Whether the node may read the Secret. If some nodes are labelled as proxy nodes, all others may read none. */
  async mayRead(node: string, key: ObjectKey): Promise<boolean> {
    return (await this.#isOutsideProxy(node)) ? this.#isNamed(key) : this.#isInSite(node, 'secrets', key);
  }

  /** Like `mayRead`, for a ConfigMap with CA certificates. */
  async isTrustedFor(node: string, key: ObjectKey): Promise<boolean> {
    const isOutside = await this.#isOutsideProxy(node);
    return isOutside ? this.#isIn(caBundlesOfGateways, key) : this.#isInSite(node, 'caBundles', key);
  }

  /** Whether the node serves routes and is in no site. */
  async #isOutsideProxy(node: string): Promise<boolean> {
    if (!(await this.siteFeeds.loadFor(node))) return false;
    const view = await this.views.of<true>(ingressProxyNodeFeed);
    const labelled = [...view.all()].filter(([name]) => !view.unreadable?.has(name));
    const outside = new Map(labelled.filter(([name]) => this.sites.isOutside(name)));
    // Every node is a proxy while none is labelled, but an unreadable one may be.
    if (view.unreadable?.size) return outside.has(node);
    return this.sites.isOutside(node) && isIngressProxyNode(outside, node);
  }

  #isInSite(node: string, kind: 'secrets' | 'caBundles', key: ObjectKey): boolean {
    const view = this.siteFeeds.viewOf(node);
    return view !== undefined && view.isProxyNode(node) && view.content[kind].has(key);
  }

  async #isIn(specs: readonly ViewSpec<readonly ObjectKey[]>[], key: ObjectKey): Promise<boolean> {
    for (const spec of specs) {
      const view = await this.views.of(spec).catch(() => undefined); // The type may not be defined.
      if (view && !view.by('secret', key).next().done) return true;
    }
    return false;
  }

  async #isNamed(key: ObjectKey): Promise<boolean> {
    if (await this.#isIn(secretsOfGateways, key)) return true;
    const view = await this.views.of(namedSecrets);
    const isPresent = () => !view.by('secret', key).next().done;
    if (isPresent()) return true;
    await view.fresh(); // The node may have received the Ingress before this view did.
    return isPresent();
  }
}

const FIELDS = ['tls.crt', 'tls.key', 'auth', 'ca.crt', 'ca.crl'];

/** The annotation of `kubectl apply` repeats all entries. */
const withoutAnnotations = ({ annotations: _annotations, ...metadata }: Secret['metadata']) => metadata;

export const proxySecretFields = (secret: Secret): Secret => ({
  ...secret,
  metadata: withoutAnnotations(secret.metadata),
  data: Object.fromEntries(
    Object.entries(secret.data ?? {}).filter(([name, value]) => FIELDS.includes(name) || isHash(value)),
  ),
});

export const proxyCaBundleOf = ({ data, ...configMap }: ConfigMap): ConfigMap => ({
  ...configMap,
  metadata: withoutAnnotations(configMap.metadata),
  data: Object.fromEntries(Object.entries(data ?? {}).filter(([name]) => name === 'ca.crt')),
});
