/**
 * One node's link to the control plane. It sends the agent its pods and the config that they reference, and commits
 * what the agent reports. The bus subject identifies the agent, which cannot access other nodes' objects. Address:
 * `node-link/<node>`.
 */
import type { Subscription } from '../../bus/bus.js';
import { apiCallsSubject, kubeletCallsSubject, nodeUpSubject } from '../../bus/subjects.js';
import type { Actor, ActorContext } from '../../runtime/actor/actor.js';
import { ping } from '../../runtime/reconcile/node-ping.js';
import { BadRequestError, ForbiddenError, ServiceUnavailableError } from '../../schemas/errors.js';
import type { AuctioneerProtocol } from '../../schemas/messages/auction.js';
import type { ConfigAnswer } from '../../schemas/messages/config-reads.js';
import type { CsiVolumeInfo } from '../../schemas/messages/csi-volumes.js';
import { policyFeed } from '../../networking/policies/policy-feed.js';
import { validateUpMessage, parseUpMethod } from '../../schemas/messages/node-link-check.js';
import {
  type ApiCall,
  type Heartbeat,
  type HeartbeatReply,
  type NodeLinkProtocol,
  type ReportOutcome,
} from '../../schemas/messages/node-link.js';
import { inProcessAgent } from '../../schemas/messages/in-process-agent.js';
import type { NodeUsage } from '../../schemas/messages/node-usage.js';
import { subtractPods } from '../../schemas/messages/pod-difference.js';
import { digestOfPods } from '../../schemas/messages/session-digests.js';
import type { ConfigMap, PersistentVolume, Pod, Secret } from '../../schemas/meta/object.js';
import { findAgentVersionSkew, release } from '../../schemas/release.js';
import { aboutObject } from './agent-bounds.js';
import { recordAgentEvent } from './agent-events.js';
import type { SharedFeeds } from './feeds/shared-feeds.js';
import type { Heartbeats } from './heartbeats.js';
import { LastHeartbeat } from './last-heartbeat.js';
import { LinkedAgent } from './linked-agent.js';
import { heartbeatIntervalMs } from '../../schemas/sites/site-timing.js';
import type { NodeLogSinks } from './node-log-sinks.js';
import { NodeHolders } from './node-holders.js';
import { withOwnConditions, withOwnReports } from './node-merge.js';
import { NodeObject } from './node-object.js';
import { NodeUsages } from './node-usages.js';
import { isAnonymousResume, withOmittedFields } from './outdated-agent.js';
import { PodFeed } from './pod-feed.js';
import type { PolicyFeeds } from './policies/policy-feeds.js';
import { PodReads, type PodReadsDependencies } from './pod-reads.js';
import { PodReports } from './pod-reports.js';
import { ProtectedLabels } from './protected-labels.js';
import { grantPodLease } from './sites/grant-pod-lease.js';
import { SiteLink, type SiteLinkDependencies } from './sites/site-link.js';
import type { StorageReads } from './storage-reads.js';
import type { InTurn, RegistrationAdmission } from './registration-admission.js';
import { ReportOrder } from './report-order.js';
import { VolumeObjects } from './volume-objects.js';
import { parseTime } from '../../schemas/meta/time.js';

export interface NodeLinkActorDependencies extends PodReadsDependencies, SiteLinkDependencies {
  readonly heartbeats: Heartbeats;
  readonly admission: RegistrationAdmission;
  readonly feeds: SharedFeeds;
  readonly policies: PolicyFeeds;
  readonly serviceRange: string;
  readonly logSinks?: NodeLogSinks | undefined;
  readonly recordSpans?: ((node: string, spans: Message<'spans'>['spans']) => void) | undefined;
}

type Message<M extends keyof NodeLinkProtocol> = Parameters<NodeLinkProtocol[M]>[0];
type Reply<M extends keyof NodeLinkProtocol> = Awaited<ReturnType<NodeLinkProtocol[M]>>;

const GREET_MS = 2_000;
const API_CALL_MS = 5_000;
/** Shorter than the agent's timeout. */
const POD_CLAIMS_MS = 8_000;
/** Per-pod messages. Those from an in-process agent skip validation, because they already have the validated form. */
const frequent: ReadonlySet<string> = new Set(['report', 'events']);

export class NodeLinkActor implements Actor, NodeLinkProtocol {
  /** The actor `node-agent/<node>`. */
  readonly remote: LinkedAgent;
  readonly #node: NodeObject;
  readonly #holders: NodeHolders;
  readonly #labels: ProtectedLabels;
  readonly #pods: PodFeed;
  readonly #reports: PodReports;
  readonly #reads: PodReads;
  readonly #volumes: VolumeObjects;
  readonly #usages: NodeUsages;
  readonly #site: SiteLink;
  readonly #lastHeartbeat = new LastHeartbeat((heartbeat) => this.#handleHeartbeat(heartbeat));
  #subscription: Subscription | undefined;
  #stopped = false;

  constructor(
    private readonly self: ActorContext,
    private readonly deps: NodeLinkActorDependencies,
  ) {
    const order = new ReportOrder();
    this.remote = new LinkedAgent(self, () => heartbeatIntervalMs(deps.sites.get(self.name)));
    this.#node = new NodeObject(self, deps.caches, deps.sites);
    this.#holders = new NodeHolders(self, deps.caches);
    this.#labels = new ProtectedLabels(self, deps);
    this.#pods = new PodFeed(self, deps.pods, deps.configs, order, this.#node, deps.policies);
    this.#reports = new PodReports(self, deps.pods, order, deps.caches);
    this.#volumes = new VolumeObjects(self, deps, () => this.#pods.notify('Volumes'));
    this.#reads = new PodReads(self, deps, this.#pods.config, this.#volumes);
    this.#usages = new NodeUsages(self);
    this.#site = new SiteLink(self, deps);
  }

  async start(abandoned: AbortSignal): Promise<void> {
    const machineSite = await this.#site.readMachineSite();
    await this.deps.caches.of('nodes'); // The Node's features decide which pods its agent gets.
    await this.deps.policies.load();
    await this.#pods.start(abandoned);
    this.#site.start(machineSite);
    this.#subscription = this.self.bus.serve(nodeUpSubject(this.self.name), async (ask) => {
      const method = parseUpMethod(ask.method);
      if (!method) throw new BadRequestError(`a node agent may not call ${ask.method}`);
      if (isAnonymousResume(method, ask.message)) return {};
      const message = withOmittedFields(method, ask.message);
      const handler = this[method] as (message: unknown, budgetMs: number) => Promise<unknown>;
      const isKnownGood = inProcessAgent in ask && frequent.has(method);
      return handler.call(this, isKnownGood ? message : validateUpMessage(method, message), ask.budgetMs);
    });
    void this.#syncIfBehind();
  }

  /**
   * If the agent is on an earlier store generation, sends its pods at once instead of after its next heartbeat, because
   * awards wait for its report of what it runs.
   */
  async #syncIfBehind(): Promise<void> {
    const pong = await ping(this.self.bus, this.self.name, GREET_MS, { isNewLink: true });
    if (!pong || this.#stopped) return;
    this.deps.heartbeats.record(this.self.name);
    const cache = await this.deps.pods.cache();
    await cache.fresh().catch(() => undefined);
    if (pong.storeGeneration < cache.storeGeneration && !this.#pods.hasSentSnapshot) await this.#pods.resend();
  }

  stop(): void {
    this.#stopped = true;
    this.#subscription?.unsubscribe();
    this.#pods.stop();
    this.#reports.stop();
    this.#volumes.stop();
    this.#site.stop();
    this.deps.feeds.forget(this.self.name);
    this.deps.policies.forget(this.self.name);
  }

  async wake(): Promise<void> {}

  async usage(): Promise<NodeUsage> {
    return this.#usages.read();
  }

  async describe(): Promise<Reply<'describe'>> {
    const { name } = this.self;
    const { feeds, heartbeats, pods, policies } = this.deps;
    const { findLastContact, isAwaitingAgent } = await import('./link-report.js');
    const lastContactTime = await findLastContact(this.self, heartbeats.lastSeen(name));
    const pending = pods.entries(await pods.cache(), name).filter(({ object }) => isAwaitingAgent(object as Pod));
    const { positions, traffic } = this.#lastHeartbeat;
    const pendingFeeds = Object.entries(positions?.feeds ?? {}).flatMap(([feed, at]) =>
      (feed === policyFeed.name ? policies.isBehind(name, at) : feeds.isBehind(name, feed, at)) ? [feed] : [],
    );
    return {
      pendingPods: pending.length,
      ...(lastContactTime ? { lastContactTime } : {}),
      ...(traffic ? { traffic } : {}),
      ...(positions ? { pendingFeeds } : {}),
    };
  }

  async register(message: Message<'register'>, budgetMs = Infinity): Promise<Reply<'register'>> {
    const { format, site } = message;
    const node = withOwnReports(message.node, !this.deps.hasMachineRecords);
    const { name } = node.metadata;
    if (name !== this.self.name)
      throw new ForbiddenError(aboutObject('nodes', name), 'a node agent may register only its own node');
    await this.#holders.admit(message);
    return this.#admit(format, budgetMs, async (inTurn) => {
      await this.deps.sites.load(); // The Lease's duration depends on the site.
      await this.#labels.admit(node, async (admitted) => this.#node.register(await this.#site.labeled(admitted)));
      const settings = await this.#site.register(site);
      const cache = await this.deps.pods.cache();
      await cache.fresh();
      const desired = await inTurn(() => this.#pods.snapshot(cache));
      this.remote.record(message.actor);
      return { desired, version: release.version, ...settings };
    });
  }

  async resume(message: Message<'resume'>, budgetMs = Infinity): Promise<Reply<'resume'>> {
    const { storeGeneration, podsDigest, podDigests, format, site } = message;
    if (!this.#holders.mayResume(message.incarnation)) return {};
    return this.#admit(format, budgetMs, async (inTurn) => {
      const cache = await this.deps.pods.cache();
      const [isRegistered] = await Promise.all([this.#node.isRegistered(), cache.fresh()]);
      // A new store generation may have lost what the agent registered.
      if (!isRegistered || cache.storeGeneration !== storeGeneration) return {};
      const wantStatus = await this.#node.resume();
      const update = { ...(await this.#site.repair(site)), ...(wantStatus ? { wantStatus } : {}) };
      const snapshot = await inTurn(() => this.#pods.snapshot(cache));
      if (podDigests) return { difference: subtractPods(snapshot, podDigests), ...update };
      const { pods, ...position } = snapshot;
      return { desired: digestOfPods(pods) === podsDigest ? position : snapshot, ...update };
    });
  }

  /** A node that has to wait counts as alive, so that its pods are not evicted meanwhile. */
  #admit<T>(format: number, budgetMs: number, work: (inTurn: InTurn) => Promise<T>): Promise<T> {
    const { name } = this.self;
    const problem = findAgentVersionSkew(format);
    if (problem !== undefined) throw new ForbiddenError(aboutObject('nodes', name), problem);
    this.deps.heartbeats.record(name);
    return this.deps.admission.admit(name, budgetMs, (inTurn) => {
      if (this.#stopped) throw new ServiceUnavailableError(`the node link of ${name} has moved to another host`);
      return work(inTurn);
    });
  }

  async heartbeat(message: Heartbeat): Promise<HeartbeatReply> {
    return this.#lastHeartbeat.receive(message);
  }

  async keepalive({ digest, traffic }: Message<'keepalive'>): Promise<Reply<'keepalive'>> {
    return this.#lastHeartbeat.receiveDigest(digest, traffic);
  }

  async #handleHeartbeat(heartbeat: Heartbeat): Promise<HeartbeatReply> {
    const { status, feeds, refusedFeeds, site } = heartbeat;
    this.#holders.checkHeartbeat(heartbeat);
    this.deps.heartbeats.record(this.self.name);
    this.remote.record(heartbeat.actor);
    await this.#node.assertExists();
    const wasContested = await this.#holders.review();
    const wantStatus = (await this.#node.recordHeartbeat(withOwnConditions(status))) || wasContested;
    await this.#labels.review();
    const repair = await this.#repairPods(heartbeat);
    const followed = feeds && (await this.deps.feeds.handleHeartbeat(this.self.name, feeds, refusedFeeds));
    if (this.#stopped) this.deps.feeds.forget(this.self.name); // Otherwise two hosts would relay to the node.
    const policies = feeds?.[policyFeed.name];
    if (policies !== undefined) await this.deps.policies.handleHeartbeat(this.self.name, policies);
    const settings = await this.#site.repair(site);
    const { configSerial } = this.#pods;
    const logSinks = this.deps.logSinks?.digest();
    return {
      ...repair,
      configSerial,
      ...settings,
      ...(wantStatus ? { wantStatus } : {}),
      ...(followed ? { feeds: followed } : {}),
      ...(logSinks ? { logSinks } : {}),
    };
  }

  /** On a slow host most heartbeats are outdated, and a snapshot for each would slow it down further. */
  async #repairPods(heartbeat: Heartbeat): Promise<Pick<HeartbeatReply, 'resend' | 'resumeBelow'>> {
    const { storeGeneration } = await this.deps.pods.cache();
    if (!this.#pods.hasGapAt(heartbeat.desiredRevision, storeGeneration)) return { resend: false };
    if (heartbeat.storeGeneration === storeGeneration)
      return { resend: false, resumeBelow: this.#pods.expectedAfter(heartbeat.desiredRevision) };
    await this.#pods.resend();
    return { resend: true };
  }

  async report(message: Message<'report'>): Promise<{ outcomes: ReportOutcome[] }> {
    if (message.serial) this.#holders.checkReport(message.serial.incarnation);
    this.deps.heartbeats.record(this.self.name);
    return this.#reports.report(message);
  }

  async podGone(message: Message<'podGone'>): Promise<void> {
    await this.#reports.deleteRemovedPod(message);
  }

  async events({ events }: Message<'events'>): Promise<void> {
    for (const event of events) recordAgentEvent(this.self, this.#pods, event);
  }

  async getConfigMap(message: Message<'getConfigMap'>): Promise<ConfigAnswer<ConfigMap>> {
    return this.#reads.configMap(message);
  }

  async getSecret(message: Message<'getSecret'>): Promise<ConfigAnswer<Secret>> {
    return this.#reads.secret(message);
  }

  async claimedVolume(message: Message<'claimedVolume'>): Promise<PersistentVolume | undefined> {
    return this.#reads.claimedVolume(message);
  }

  async driverFacts(message: Message<'driverFacts'>): Promise<CsiVolumeInfo> {
    return (await this.#storage()).getVolumeInfo(message);
  }

  async volumeGrown(message: Message<'volumeGrown'>): Promise<void> {
    await (await this.#storage()).reportResized(message);
  }

  async resourceClaims(message: Message<'resourceClaims'>): Promise<Reply<'resourceClaims'>> {
    await this.#reads.ownPod(message.namespace, message.pod);
    return this.self.directory.ref<AuctioneerProtocol>('auctioneer', 'main').podClaims(message, POD_CLAIMS_MS);
  }

  async canReplacePod({ namespace, pod }: Message<'canReplacePod'>): Promise<boolean> {
    const { canReplacePod } = await import('./sites/can-replace-pod.js');
    return canReplacePod(this.self, await this.#reads.ownPod(namespace, pod));
  }

  async matchesNode({ namespace, pod }: Message<'matchesNode'>): Promise<boolean> {
    return this.#node.meetsRequirementsOf(await this.#reads.ownPod(namespace, pod));
  }

  async findNamespace({ namespace }: Message<'findNamespace'>): Promise<Reply<'findNamespace'>> {
    const { pods } = this.deps;
    const ownPods = pods.entries(await pods.cache(), this.self.name);
    if (!ownPods.some((pod) => pod.namespace === namespace)) return undefined;
    const metadata = (await this.self.client.read('namespaces', namespace))?.object.metadata;
    return metadata && { uid: metadata.uid, createdMs: parseTime(metadata.creationTimestamp) };
  }

  async removeSlices({ driver }: Message<'removeSlices'>): Promise<void> {
    await (await import('./remove-slices.js')).removeSlices(this.self, this.deps.caches, driver);
  }

  async storageDrivers(message: Message<'storageDrivers'>): Promise<void> {
    const { reconcileDrivers } = await import('./node-drivers.js');
    await reconcileDrivers(this.self, message);
  }

  /** Loaded lazily, because few nodes have CSI drivers. */
  async #storage(): Promise<StorageReads> {
    const { StorageReads: Reads } = await import('./storage-reads.js');
    return new Reads(this.self, this.#reads, this.#volumes);
  }

  async runtimeHandler(message: Message<'runtimeHandler'>): Promise<string | undefined> {
    return this.#reads.runtimeHandler(message);
  }

  async serviceAccountToken(message: Message<'serviceAccountToken'>): Promise<{ token: string; expiresAtMs: number }> {
    return this.#reads.serviceAccountToken(message);
  }

  async trustAnchors(message: Message<'trustAnchors'>): Promise<Reply<'trustAnchors'>> {
    const { readTrustAnchors } = await import('./pod-certificates.js');
    return readTrustAnchors(this.deps.caches, await this.#reads.ownPod(message.namespace, message.pod), message);
  }

  async podCertificate(message: Message<'podCertificate'>): Promise<Reply<'podCertificate'>> {
    const { requestCertificate } = await import('./pod-certificates.js');
    return requestCertificate(this.self, await this.#reads.ownPod(message.namespace, message.pod), message);
  }

  async renewPodLease(message: Message<'renewPodLease'>): Promise<Reply<'renewPodLease'>> {
    this.deps.heartbeats.record(this.self.name);
    const reply = await grantPodLease(this.self, this.deps, message);
    if (reply.revoked) this.#pods.assertHeld();
    return reply;
  }

  async serviceRange(): Promise<string> {
    return this.deps.serviceRange;
  }

  async logSinks(): Promise<Reply<'logSinks'>> {
    return this.#logSinks().forNodes();
  }

  async shipLogs(message: Message<'shipLogs'>): Promise<Reply<'shipLogs'>> {
    return this.#logSinks().ship(this.self.name, message);
  }

  #logSinks(): NodeLogSinks {
    if (!this.deps.logSinks) throw new ServiceUnavailableError('this host does not serve log sinks');
    return this.deps.logSinks;
  }

  async spans({ spans }: Message<'spans'>): Promise<void> {
    this.deps.recordSpans?.(this.self.name, spans);
  }

  connectApi({ id }: Message<'connectApi'>): Promise<void> {
    return this.#callGateway(apiCallsSubject, id);
  }

  connectKubelet({ id }: Message<'connectKubelet'>): Promise<void> {
    return this.#callGateway(kubeletCallsSubject, id);
  }

  async #callGateway(subject: string, id: string): Promise<void> {
    const message: ApiCall = { node: this.self.name, id };
    const about = { address: 'api/calls', method: 'connect', budgetMs: API_CALL_MS, from: 'system' as const };
    await this.self.bus.ask(subject, { id: this.self.random.uuid(), message, ...about });
  }
}
