/** Stores one member's exports under its own name, and serves it the feed of its peers. */
import type { ActorContext } from '../../../../runtime/actor/actor.js';
import { sleep } from '../../../../runtime/process/clock.js';
import { TokenBuckets } from '../../../../runtime/process/token-buckets.js';
import { askMember } from '../../ask-member.js';
import { customResourceDefinition } from '../../../../schemas/custom/custom-resource-definition.js';
import { ServiceUnavailableError, StatusError, TooManyRequestsError } from '../../../../schemas/errors.js';
import {
  type ClusterProfile,
  FEDERATION_NAMESPACE,
  profileKeyOf,
} from '../../../../schemas/federation/cluster-profile.js';
import { MEMBER_HEARTBEAT_MS } from '../../../../schemas/messages/member-link.js';
import {
  peerFeed,
  type PeerUpdate,
  type ServiceLinkState,
  type ServiceSync,
  type ServiceSyncReply,
} from '../../../../schemas/messages/member-services.js';
import { FeedState } from '../../../../actors/node-links/feeds/feed-state.js';
import { peerItemOf, type Viewer } from './peer-item.js';
import { RECORD_TYPE, recordDefinition, recordKind, type RecordSpec } from './record-definition.js';
import { idOf, type ServiceRecords } from './service-records.js';

/** A member that is further behind gets a snapshot instead. */
const WAITING_MAX = 64;
const REPLY_CHARS_MAX = 256 * 1_024;
/** Each change of a record or a scope costs the hub work for many peers. A request beyond this rate waits. */
const CHANGE_RATE = { perSecond: 2, burst: 20 };
/** No digest equals this, so the member writes its record again. */
const UNCONFIRMED = '?';

export class ServiceLink {
  #feed: FeedState | undefined;
  #scope: { readonly digest: string; readonly viewer: Viewer } | undefined;
  #waiting: PeerUpdate[] = [];
  #isSyncing = false;
  /** The agent has been notified of a change, and has not asked for it yet. */
  #isNotified = false;
  readonly #budget: TokenBuckets;
  readonly stop: () => void;

  constructor(
    private readonly self: ActorContext,
    private readonly records: ServiceRecords,
  ) {
    this.#budget = new TokenBuckets(CHANGE_RATE, 1, self.clock);
    this.stop = records.onChange((member) => this.#handleChange(member));
  }

  /** Resolves with undefined while no member has used Services. */
  async state(): Promise<ServiceLinkState | undefined> {
    await this.records.load();
    return this.#scope || this.records.isInUse ? this.#state() : undefined;
  }

  async sync({ position, record, scope }: ServiceSync, profile: ClusterProfile): Promise<ServiceSyncReply> {
    if (this.#isSyncing) throw new TooManyRequestsError('the previous request is still in progress');
    this.#isSyncing = true;
    try {
      while ((record || scope) && !this.#budget.tryAcquire(''))
        await sleep(this.self.clock, 1_000 / CHANGE_RATE.perSecond);
      const [type] = await Promise.all([this.records.load(), this.records.loadRules()]);
      if (record) await this.#write(record, profile);
      // A link that has just moved must not serve an older state than its predecessor did.
      if (record || !this.#scope) await (await type.cache())?.fresh();
      if (scope) this.#setScope(scope);
    } finally {
      this.#isSyncing = this.#isNotified = false;
    }
    return { ...this.#state(), updates: this.#take(position) };
  }

  #state(): ServiceLinkState {
    const { name } = this.self;
    const record = this.records.confirmed(name)?.digest ?? (this.records.has(name) ? UNCONFIRMED : '');
    return { record, scope: this.#scope?.digest ?? '', position: this.#feed?.position ?? '' };
  }

  async #write({ digest, value }: NonNullable<ServiceSync['record']>, profile: ClusterProfile): Promise<void> {
    const { client, name } = this.self;
    const cache = await (await this.records.load()).cache();
    if (!cache) {
      await client.create(customResourceDefinition.type, structuredClone(recordDefinition)).catch((error: unknown) => {
        if (!(error instanceof StatusError) || error.code !== 409) throw error;
      });
      throw new ServiceUnavailableError(`${RECORD_TYPE} is not served yet`);
    }
    const spec: RecordSpec = { id: idOf(profile), storeGeneration: cache.storeGeneration, digest, services: value };
    const { apiVersion, kind } = profile;
    const ownerReferences = [{ apiVersion, kind, name, uid: profile.metadata.uid }];
    const [key, metadata] = [profileKeyOf(name), { name, namespace: FEDERATION_NAMESPACE, ownerReferences }];
    await cache.fresh();
    // Gateways keep one connection for each key, so a member with another's key would decide where that one is dialled.
    const holders = value.gateway ? this.records.withGateway(value.gateway.fingerprint) : [];
    if (holders.length > 0 && !holders.includes(name)) {
      const message = `the member ${holders[0]} has the same gateway key: remove it, or leave and join again with ${name}`;
      throw new StatusError(409, 'Conflict', message);
    }
    const uid = cache.get(key)?.uid;
    if (uid === undefined) await client.create(RECORD_TYPE, { ...recordKind, metadata, spec });
    else
      await client.update(RECORD_TYPE, key, uid, (old) => ({
        ...old,
        metadata: { ...old.metadata, ...metadata },
        spec,
      }));
  }

  #setScope({ digest, value: { namespaces, known, isExporting } }: NonNullable<ServiceSync['scope']>): void {
    const viewer = { name: this.self.name, namespaces: new Set(namespaces), known: new Set(known), isExporting };
    this.#scope = { digest, viewer };
    if (this.#feed) return this.#feed.replace(this.#items(viewer));
    this.#feed = new FeedState(peerFeed.name, this.self.clock);
    this.#feed.update(this.#items(viewer));
    this.#feed.begin();
    this.#feed.onDifference((difference) => {
      if (this.#waiting.push(difference as PeerUpdate) > WAITING_MAX) this.#waiting = [];
      this.#notify();
    });
  }

  #items(viewer: Viewer, peers = new Set([viewer.name, ...viewer.known, ...this.records.names()])) {
    return new Map(Array.from(peers, (peer) => [peer, peerItemOf(this.records, viewer, peer)]));
  }

  #handleChange(member: string | undefined): void {
    const viewer = this.#scope?.viewer;
    if (!viewer) return void (this.records.isInUse && this.#notify());
    // The member's own labels decide what it may share with every peer.
    if (member === undefined || member === viewer.name) this.#feed?.replace(this.#items(viewer));
    else this.#feed?.update(this.#items(viewer, new Set([member])));
  }

  /** The next heartbeat repeats a notification that is lost. */
  #notify(): void {
    if (this.#isNotified || this.#isSyncing) return;
    this.#isNotified = true;
    askMember(this.self.bus, this.self.name, 'services', this.#state(), MEMBER_HEARTBEAT_MS).catch(() => {});
  }

  #take(position: string): PeerUpdate[] {
    if (!this.#feed || position === this.#feed.position) return (this.#waiting = []);
    if (this.#waiting.length === 0) this.#waiting = this.#feed.snapshot([position]) as PeerUpdate[];
    let [count, chars] = [0, 0];
    while (count < this.#waiting.length && chars < REPLY_CHARS_MAX)
      chars += JSON.stringify(this.#waiting[count++]).length;
    return this.#waiting.splice(0, count);
  }
}
