/** Caches the ConfigMaps and Secrets that the node's pods reference until they change. */
import type { Clock } from '../../runtime/process/clock.js';
import type { CsiVolumeInfo } from '../../schemas/messages/csi-volumes.js';
import { type ServiceItem, serviceFeed } from '../../schemas/messages/service-feeds.js';
import type { ConfigMap, PersistentVolume, Pod, Secret } from '../../schemas/meta/object.js';
import { SparseMap } from '../../schemas/meta/sparse.js';
import { agentLimits } from '../agent-limits.js';
import { waitForFeed } from '../feeds/wait-for-feed.js';
import type { FeedSubscriptions } from '../feeds/feed-subscriptions.js';
import type { ConfigSource } from '../pod/pod-services.js';
import { runtimeHandlers } from '../../schemas/messages/node-feeds.js';
import type { UpLink } from './up-link.js';

interface CacheEntry {
  readonly atMs: number;
  readonly value: Promise<unknown>;
}

export class ConfigCache implements ConfigSource {
  readonly #entries = new SparseMap<string, CacheEntry>();
  #servicesSynced: Promise<void> | undefined;

  constructor(
    private readonly link: Pick<UpLink, 'ask'>,
    private readonly clock: Clock,
    private readonly feeds: Pick<FeedSubscriptions, 'subscribe'>,
    /** Whether to subscribe to Services for pods' environment variables. False for simulated nodes. */
    private readonly subscribesToServices = false,
  ) {
    if (subscribesToServices) feeds.subscribe(serviceFeed);
  }

  configMap(namespace: string, name: string): Promise<ConfigMap | undefined> {
    return this.#read(`ConfigMap/${namespace}/${name}`, () => this.link.ask('getConfigMap', { namespace, name }));
  }

  secret(namespace: string, name: string): Promise<Secret | undefined> {
    return this.#read(`Secret/${namespace}/${name}`, () => this.link.ask('getSecret', { namespace, name }));
  }

  volume({ metadata: { namespace = '', name, uid } }: Pod, claim: string): Promise<PersistentVolume | undefined> {
    return this.link.ask('claimedVolume', { namespace, claim, pod: { name, uid } });
  }

  getVolumeInfo({ metadata: { namespace = '', name, uid } }: Pod, volume: string): Promise<CsiVolumeInfo> {
    return this.link.ask('driverFacts', { namespace, pod: { name, uid }, volume });
  }

  reportResized({ metadata: { namespace = '', name, uid } }: Pod, volume: string): Promise<void> {
    return this.link.ask('volumeGrown', { namespace, pod: { name, uid }, volume });
  }

  /**
   * Looks up the RuntimeClass in the feed, like the kubelet's cache. Falls back to the control plane, since the class
   * may be new.
   */
  async runtimeHandler({ metadata, spec }: Pod): Promise<string | undefined> {
    const known = this.feeds.subscribe(runtimeHandlers).get(spec.runtimeClassName ?? '');
    if (known !== undefined) return known;
    const { namespace = '', name, uid } = metadata;
    return this.link.ask('runtimeHandler', { namespace, pod: { name, uid } });
  }

  /** Waits for the first snapshot, like the kubelet, but only briefly: hosts of older releases never send one. */
  async services(): Promise<ReadonlyMap<string, ServiceItem>> {
    if (!this.subscribesToServices) return new Map();
    const subscription = this.feeds.subscribe(serviceFeed);
    this.#servicesSynced ??= waitForFeed(subscription, this.clock);
    await this.#servicesSynced;
    return subscription.items;
  }

  token(
    pod: Pod,
    audiences: readonly string[],
    expirationSeconds: number,
  ): Promise<{ token: string; expiresAtMs: number }> {
    const { namespace = '', name, uid } = pod.metadata;
    const serviceAccount = pod.spec.serviceAccountName || 'default';
    return this.link.ask('serviceAccountToken', {
      namespace,
      serviceAccount,
      pod: { name, uid },
      audiences: [...audiences],
      expirationSeconds,
    });
  }

  forget(kind: 'ConfigMap' | 'Secret', namespace: string, name: string): void {
    this.#entries.delete(`${kind}/${namespace}/${name}`);
  }

  /** Drops objects that no pod references any more, so that Secrets do not stay in memory. */
  retainOnly(mentioned: ReadonlySet<string>): void {
    for (const key of this.#entries.keys()) if (!mentioned.has(key)) this.#entries.delete(key);
  }

  /** Caches only objects that exist, because a missing one may be created at any time. */
  #read<T>(key: string, ask: () => Promise<T | undefined>): Promise<T | undefined> {
    const nowMs = this.clock.monotonic();
    const cached = this.#entries.get(key);
    if (cached && nowMs - cached.atMs < agentLimits.configRefreshMs) return cached.value as Promise<T | undefined>;
    const value = ask();
    this.#entries.set(key, { atMs: nowMs, value });
    const drop = () => {
      if (this.#entries.get(key)?.value === value) this.#entries.delete(key);
    };
    value.then((found) => found === undefined && drop(), drop);
    return value;
  }
}
