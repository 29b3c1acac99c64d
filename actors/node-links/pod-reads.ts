/**
 * Serves what an agent may read for its node's pods: the ConfigMaps and Secrets that they reference, their volumes,
 * their runtime handler and their service account tokens.
 */
import type { ActorContext } from '../../runtime/actor/actor.js';
import type { ResourceCaches } from '../../runtime/views/resource-cache.js';
import { ForbiddenError, NotFoundError, ServiceUnavailableError } from '../../schemas/errors.js';
import type { RuntimeClass } from '../../schemas/kinds/core/runtime-class.js';
import { claimsOf } from '../../schemas/kinds/pod/pod-claims.js';
import type { NodeTerm } from '../../schemas/messages/auction.js';
import {
  type ConfigAnswer,
  type ConfigKind,
  type ConfigRead,
  configVersionOf,
} from '../../schemas/messages/config-reads.js';
import type { NodeUpProtocol } from '../../schemas/messages/node-link.js';
import { isReachable } from '../../schemas/meta/node-terms.js';
import {
  type ConfigMap,
  controllerOf,
  keyOf,
  type KubeObject,
  type ObjectKey,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type Pod,
  type Secret,
} from '../../schemas/meta/object.js';
import { imageRequestOf } from '../../schemas/sites/image-pulls.js';
import { admitTokenRequest, checkAudience } from './token-admission.js';
import { aboutObject, checkBound } from './agent-bounds.js';
import type { ConfigWatch } from './config-watch.js';
import { proxyCaBundleOf, proxySecretFields, type IngressProxySecrets } from './ingress-proxy-secrets.js';
import type { ReferencedConfig } from './referenced-config.js';
import type { PodsByNode } from './pods-by-node.js';
import type { NodeSites } from './sites/node-sites.js';
import type { TokenIssuer } from './token-issuer.js';
import type { VolumeObjects } from './volume-objects.js';
import { asDeletedObject, retainedNameOf } from '../../schemas/federation/retained-objects.js';

type Message<M extends keyof NodeUpProtocol> = Parameters<NodeUpProtocol[M]>[0];

export interface PodReadsDependencies {
  readonly caches: ResourceCaches;
  readonly configs: ConfigWatch;
  readonly pods: PodsByNode;
  readonly proxySecrets: IngressProxySecrets;
  readonly sites: NodeSites;
  readonly tokens?: TokenIssuer;
}

const unlessKnown = <T extends ConfigMap | Secret>(object: T, { knownVersion }: ConfigRead): ConfigAnswer<T> =>
  configVersionOf(object) === knownVersion ? 'unchanged' : object;

const PULL_SECRET_KEYS = new Set(['.dockerconfigjson', '.dockercfg']);

export class PodReads {
  constructor(
    private readonly self: ActorContext,
    private readonly deps: PodReadsDependencies,
    private readonly mentioned: ReferencedConfig,
    private readonly volumes: VolumeObjects,
  ) {}

  async configMap(message: ConfigRead): Promise<ConfigAnswer<ConfigMap>> {
    const isForProxy = await this.#authorize('ConfigMap', message);
    const configMap = await this.#readConfig<ConfigMap>('configmaps', message, isForProxy);
    return configMap && unlessKnown(isForProxy ? proxyCaBundleOf(configMap) : configMap, message);
  }

  async secret(message: ConfigRead): Promise<ConfigAnswer<Secret>> {
    if (message.reader === 'pull') return this.#pullSecret(message);
    const isForProxy = await this.#authorize('Secret', message);
    const secret = await this.#readConfig<Secret>('secrets', message, isForProxy);
    return secret && unlessKnown(isForProxy ? proxySecretFields(secret) : secret, message);
  }

  /**
   * Serves a Secret that the image request of one of the node's pods names, if the node is in a site. The pod does
   * not mount it, so only registry credentials are returned.
   */
  async #pullSecret({ namespace, name }: ConfigRead): Promise<Secret | undefined> {
    const { sites, pods } = this.deps;
    await sites.load();
    const isInSite = sites.siteOf(this.self.name) !== undefined;
    const own = isInSite ? pods.entries(await pods.cache(), this.self.name) : [];
    const isRequested = own.some(
      (entry) => entry.namespace === namespace && imageRequestOf(entry.object)?.secrets.includes(name),
    );
    if (!isRequested) this.#checkMentioned('Secret', namespace, name);
    const secret = await this.#readConfig<Secret>('secrets', { namespace, name }, false);
    if (!secret) return undefined;
    const { uid, resourceVersion, creationTimestamp } = secret.metadata;
    const data = Object.fromEntries(Object.entries(secret.data ?? {}).filter(([key]) => PULL_SECRET_KEYS.has(key)));
    // Annotations are left out, because `kubectl apply` copies all the data to one.
    const metadata = { namespace, name, uid, resourceVersion, creationTimestamp };
    return { apiVersion: 'v1', kind: 'Secret', metadata, data };
  }

  /**
   * Returns whether the object is read for the ingress proxy, or throws ForbiddenError. The agent is notified of every
   * change from now on.
   */
  async #authorize(kind: ConfigKind, { namespace, name, reader }: ConfigRead): Promise<boolean> {
    const { proxySecrets, configs } = this.deps;
    const [node, key] = [this.self.name, keyOf(namespace, name)];
    const isForProxy =
      (reader === 'proxy' || !this.mentioned.has(kind, namespace, name)) &&
      (await (kind === 'Secret' ? proxySecrets.mayRead(node, key) : proxySecrets.isTrustedFor(node, key)));
    if (isForProxy) this.mentioned.follow(`${kind}/${key}`);
    else this.#checkMentioned(kind, namespace, name);
    await configs.watch(kind);
    return isForProxy;
  }

  async claimedVolume({ namespace, claim, pod }: Message<'claimedVolume'>): Promise<PersistentVolume | undefined> {
    const key = keyOf(namespace, claim);
    const about = aboutObject('persistentvolumeclaims', claim);
    const mounted = claimsOf(await this.ownPod(namespace, pod)).find((each) => each.key === key);
    if (!mounted) throw new ForbiddenError(about, `pod ${pod.name} does not mount it`);
    const claimed = await this.volumes.read<PersistentVolumeClaim>('PersistentVolumeClaim', key);
    if (mounted.isEphemeral && claimed && controllerOf(claimed)?.uid !== pod.uid)
      throw new ForbiddenError(about, `it was not created for pod ${pod.name}`);
    const name = claimed?.spec.volumeName;
    const volume = name ? await this.volumes.read<PersistentVolume>('PersistentVolume', name) : undefined;
    // Two claims may name the same volume, but it is bound to only one of them.
    if (!volume || volume.spec.claimRef?.uid !== claimed?.metadata.uid) return undefined;
    // The pod may have been bound without checking node affinity. On this node, the same path may be another volume.
    const { labels = {} } = (await this.deps.caches.of('nodes')).get(this.self.name) ?? {};
    const terms = volume.spec.nodeAffinity?.required?.nodeSelectorTerms as readonly NodeTerm[] | undefined;
    if (!isReachable(terms, { labels }))
      throw new ForbiddenError(about, `its volume is not accessible from node ${this.self.name}`);
    return volume;
  }

  async runtimeHandler({ namespace, pod }: Message<'runtimeHandler'>): Promise<string | undefined> {
    const { runtimeClassName = '' } = (await this.ownPod(namespace, pod)).spec;
    return (await this.#read<RuntimeClass>('runtimeclasses.node.k8s.io', runtimeClassName))?.handler;
  }

  async serviceAccountToken(message: Message<'serviceAccountToken'>): Promise<{ token: string; expiresAtMs: number }> {
    const pod = await this.ownPod(message.namespace, message.pod);
    if ((pod.spec.serviceAccountName || 'default') !== message.serviceAccount) {
      const about = aboutObject('serviceaccounts', message.serviceAccount);
      throw new ForbiddenError(about, 'the pod runs as a different service account');
    }
    if (!this.deps.tokens) throw new ServiceUnavailableError('no service account token issuer is configured');
    await checkAudience(this.self.client, pod, message);
    return this.deps.tokens.issue({
      ...(await admitTokenRequest(this.self.client, message)),
      nodeName: this.self.name,
      ...(this.deps.sites.get(this.self.name) && { isForSite: true }),
    });
  }

  /** Pods also get a deleted object that is retained for their version. */
  async #readConfig<T extends KubeObject>(
    type: string,
    { namespace, name }: Pick<ConfigRead, 'namespace' | 'name'>,
    isForProxy: boolean,
  ): Promise<T | undefined> {
    const object = await this.#read<T>(type, keyOf(namespace, name));
    if (object || isForProxy) return object;
    return asDeletedObject(await this.#read<T>(type, keyOf(namespace, retainedNameOf(name))));
  }

  async #read<T extends KubeObject>(type: string, key: ObjectKey): Promise<T | undefined> {
    return (await this.self.client.read(type, key))?.object as T | undefined;
  }

  /** Throws NotFoundError, or ForbiddenError for another node's pod. */
  async ownPod(namespace: string, { name, uid }: { readonly name: string; readonly uid: string }): Promise<Pod> {
    const pod = (await this.deps.pods.cache()).get(keyOf(namespace, name))?.object as Pod | undefined;
    if (!pod || pod.metadata.uid !== uid) throw new NotFoundError(aboutObject('pods', name));
    checkBound(pod.spec.nodeName, this.self.name, name);
    return pod;
  }

  #checkMentioned(kind: ConfigKind, namespace: string, name: string): void {
    if (this.mentioned.has(kind, namespace, name)) return;
    const about = aboutObject(kind === 'Secret' ? 'secrets' : 'configmaps', name);
    const node = JSON.stringify(this.self.name);
    throw new ForbiddenError(about, `no relationship found between node ${node} and this object`);
  }
}
