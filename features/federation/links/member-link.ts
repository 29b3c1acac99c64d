/**
 * One member's link to the hub. It sends the agent its Works and commits what the agent reports. The bus subject
 * identifies the agent, which cannot access other members' objects.
 */
import type { Subscription } from '../../../bus/bus.js';
import { memberUpSubject } from '../../../bus/subjects.js';
import type { ActorContext } from '../../../runtime/actor/actor.js';
import type { Timer } from '../../../runtime/process/clock.js';
import { type Rate, TokenBuckets } from '../../../runtime/process/token-buckets.js';
import type { ResourceCache } from '../../../runtime/views/resource-cache.js';
import { ForbiddenError, ServiceUnavailableError } from '../../../schemas/errors.js';
import {
  ACCEPT_RESTORE_ANNOTATION,
  CLUSTER_PROFILE_TYPE,
  type ClusterProfile,
  type ClusterProfileStatus,
  MULTICLUSTER_GROUP,
  profileKeyOf,
  workNamespaceOf,
} from '../../../schemas/federation/cluster-profile.js';
import {
  type HubMark,
  MEMBER_HEARTBEAT_MS,
  MEMBER_SILENCE_MS,
  type MemberHeartbeat,
  type MemberHeartbeatReply,
  type MemberUpProtocol,
  type WorkReports,
} from '../../../schemas/messages/member-link.js';
import { dispatchMemberRequest } from '../../../schemas/messages/member-link-check.js';
import type { ServiceSync, ServiceSyncReply } from '../../../schemas/messages/member-services.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import { formatTime } from '../../../schemas/meta/time.js';
import { findOldMember } from './find-old-member.js';
import type { HubObjects } from './hub-objects.js';
import { markText, refusedStatus, reportedStatus, silentStatus } from './profile-status.js';
import { ServiceLink } from './services/service-link.js';
import { ServiceRecords } from './services/service-records.js';
import { WorkFeed } from './work-feed.js';
import { WorkStatuses } from './work-statuses.js';
import { withUnmanaged } from '../../../schemas/federation/unmanaged-object.js';

/** Each change of a member's health makes the hub reconsider all its workloads, so a flapping one is slowed down. */
const TRANSITIONS: Rate = { perSecond: 0.2, burst: 20 };

type StatusChange = (status: ClusterProfileStatus, now: string) => ClusterProfileStatus;

export class MemberLink implements MemberUpProtocol {
  readonly #feed: WorkFeed;
  readonly #statuses: WorkStatuses;
  readonly #services: ServiceLink;
  readonly #subscription: Subscription;
  readonly #transitions: TokenBuckets;
  #silence: Timer | undefined;
  #isStopped = false;

  constructor(
    private readonly self: ActorContext,
    private readonly objects: HubObjects,
  ) {
    this.#feed = new WorkFeed(self, objects);
    this.#transitions = new TokenBuckets(TRANSITIONS, 1, self.clock);
    this.#statuses = new WorkStatuses(self, objects);
    this.#services = new ServiceLink(self, ServiceRecords.of(objects));
    this.#subscription = self.bus.serve(memberUpSubject(self.name), async ({ method, message }) =>
      dispatchMemberRequest(this, method, message),
    );
    this.#expectHeartbeat(MEMBER_SILENCE_MS);
  }

  stop(): void {
    this.#isStopped = true;
    this.#subscription.unsubscribe();
    this.#silence?.cancel();
    this.#feed.stop();
    this.#services.stop();
  }

  async heartbeat(heartbeat: MemberHeartbeat): Promise<MemberHeartbeatReply> {
    const { accepted, position, checkedGeneration } = heartbeat;
    this.#expectHeartbeat(MEMBER_SILENCE_MS);
    const works = await this.objects.load();
    // A cache that is merely behind must not look like a restored hub.
    const isSettled = checkedGeneration === works.storeGeneration && (!accepted || contains(works, accepted));
    if (!isSettled) await works.fresh();
    const profile = this.#profile();
    const mark = this.#feed.mark;
    if (!mark || this.#isStopped) throw new ServiceUnavailableError(`the link of ${this.self.name} has moved`);
    const version = heartbeat.kubernetesVersion ?? profile.status?.version?.kubernetes ?? '';
    const refusal = findOldMember(version);
    if (refusal) return this.#refuse(version, refusal);
    if (position !== undefined) this.#feed.handleHeartbeat(position);
    const reply = { mark, position: this.#feed.position, history: historyOf(accepted, works, profile) };
    await this.#updateStatus((status, now) =>
      withUnmanaged(reportedStatus(status, heartbeat, mark.storeGeneration, now), heartbeat.unmanagedObjects, now),
    );
    await this.#ensureNamespace().catch(() => {}); // The next heartbeat retries.
    const services = await this.#services.state();
    return services ? { ...reply, services } : reply;
  }

  async services(message: ServiceSync): Promise<ServiceSyncReply> {
    return this.#services.sync(message, this.#profile());
  }

  async report(message: WorkReports): Promise<{ failed: string[] }> {
    this.#profile();
    return { failed: await this.#statuses.write(message) };
  }

  /** The agent then behaves as if the hub were down, and keeps what the member runs. */
  async #refuse(version: string, refusal: string): Promise<never> {
    this.#feed.reset();
    await this.#updateStatus((status, now) => refusedStatus(status, version, refusal, now));
    throw new ServiceUnavailableError(refusal);
  }

  #profile(): ClusterProfile {
    const { name } = this.self;
    const profile = this.objects.profile(name);
    if (profile) return profile;
    throw new ForbiddenError({ group: MULTICLUSTER_GROUP, resource: 'clusterprofiles', name }, 'it is not a member');
  }

  /** A member's removal deletes its ClusterProfile before its namespace, so they are read in the opposite order. */
  async #ensureNamespace(): Promise<void> {
    const { client, name } = this.self;
    const metadata = { name: workNamespaceOf(name) };
    if ((await this.objects.caches.of('namespaces')).get(metadata.name)) return;
    const profile = await client.read(CLUSTER_PROFILE_TYPE, profileKeyOf(name));
    if (profile && !profile.object.metadata.deletionTimestamp)
      await client.create('namespaces', { apiVersion: 'v1', kind: 'Namespace', metadata });
  }

  #expectHeartbeat(withinMs: number): void {
    this.#silence?.cancel();
    if (!this.#isStopped) this.#silence = this.self.clock.after(withinMs, () => void this.#handleSilence());
  }

  async #handleSilence(): Promise<void> {
    this.#feed.reset();
    // While this host is cut off, the silence says nothing about the member.
    if (!this.self.bus.isConnected()) return this.#expectHeartbeat(MEMBER_SILENCE_MS);
    const timer = this.#silence;
    const { storeGeneration } = (await this.objects.load().catch(() => undefined)) ?? {};
    await this.#updateStatus((status, now) =>
      timer === this.#silence ? silentStatus(status, storeGeneration, now) : status,
    );
    // Checked again, because the write may have failed or been lost, and the member may be created again.
    if (timer === this.#silence && this.objects.profile(this.self.name)) this.#expectHeartbeat(2 * MEMBER_HEARTBEAT_MS);
  }

  /** Never rejects: the next heartbeat or check retries. */
  async #updateStatus(change: StatusChange): Promise<void> {
    const { client, clock, name } = this.self;
    const changed = ({ status = {} }: ClusterProfile) => {
      const next = change(status, formatTime(clock.now()));
      return this.#isStopped || deepEqual(next, status) ? undefined : next;
    };
    const profile = this.objects.profile(name);
    if (!profile || !changed(profile) || !this.#transitions.tryAcquire('')) return;
    await client.updateStatus(CLUSTER_PROFILE_TYPE, profileKeyOf(name), profile.metadata.uid, changed).catch(() => {});
  }
}

const contains = (works: ResourceCache, { storeGeneration, revision }: HubMark): boolean =>
  revision <= works.revision && works.isKnown(storeGeneration, revision);

function historyOf(
  accepted: HubMark | undefined,
  works: ResourceCache,
  { metadata }: ClusterProfile,
): MemberHeartbeatReply['history'] {
  if (accepted?.hub !== metadata.uid || contains(works, accepted)) return 'known';
  return metadata.annotations?.[ACCEPT_RESTORE_ANNOTATION] === markText(accepted) ? 'overruled' : 'lost';
}
