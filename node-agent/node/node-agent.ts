/**
 * The agent of one node. It runs the pods that the control plane assigns and keeps them running while the control plane
 * is unreachable. It only makes outbound connections, through its node-link. The pods are run by an `AgentInstance`,
 * which can be killed. This file wires the parts that outlive it, and dispatches incoming messages.
 */
import type { Ask, Subscription } from '../../bus/bus.js';
import { nodeAskSubject, nodeDownSubject, nodeStreamSubject } from '../../bus/subjects.js';
import type { NodeDownProtocol, NodePing, NodeUpProtocol, StreamOpen } from '../../schemas/messages/node-link.js';
import type { ConfigMap, Pod, Secret } from '../../schemas/meta/object.js';
import type { ConfigSource } from '../ingress-proxy/read-config.js';
import { Connectivity } from '../offline/connectivity.js';
import { LocalEndpoints } from '../offline/local-endpoints.js';
import { NodeClaims } from '../claims/node-claims.js';
import { trashQueries } from '../volumes/trash-queries.js';
import { AgentEvents } from './agent-events.js';
import type { NodeAgentOptions, NodeAgentDependencies } from './agent-dependencies.js';
import { ConfigCache } from './config-cache.js';
import { FeedSubscriptions } from '../feeds/feed-subscriptions.js';
import { LazyCustomMetrics } from './lazy-custom-metrics.js';
import { LazyHousekeeping } from './lazy-housekeeping.js';
import { Machine } from './machine.js';
import { NamespaceUids } from './namespace-uids.js';
import { handleNodeRequest } from './node-requests.js';
import { NodeIdentity } from './node-identity.js';
import type { NodePods } from './node-pods.js';
import type { NodeQueryHandler } from './node-queries.js';
import { NodeStreams } from './node-streams.js';
import type { PodWorker } from '../pod/pod-worker.js';
import { PodLease } from './pod-lease.js';
import type { PodServices } from '../pod/pod-services.js';
import { PodCgroupSync } from './pod-cgroup-sync.js';
import { ReplyTimes } from './reply-times.js';
import { SiteMembership } from './site-membership.js';
import { UpLink } from './up-link.js';
import type { PodTraces } from './pod-traces.js';
import type { TraceParents } from '../../schemas/messages/traces.js';
import { recordVolumeOwner } from '../pod/inherited-volumes.js';
import type { AgentHistory, AgentLogs, AgentView } from './agent-features.js';
import { LazyHealing } from './lazy-healing.js';
import { ServiceUnavailableError, StatusError } from '../../schemas/errors.js';
import type { AgentRestarts } from '../../schemas/messages/agent-actor.js';
import type { AgentContext } from './agent-context.js';
import { AgentInstance } from './agent-instance.js';
import { AgentSupervisor } from './agent-supervisor.js';
import { recordMissingOwners } from '../../migrations/readers/node-agent/node/unowned-volumes.js';

/** How long a restart waits for the killed instance's calls. It sends no heartbeats meanwhile, and 20 s make it NotReady. */
const DRAIN_MS = 10_000;

export class NodeAgent {
  readonly #deps: NodeAgentDependencies;
  readonly #options: NodeAgentOptions;
  /** Cluster-wide state that the agent subscribes to. */
  readonly feeds: FeedSubscriptions;
  /** The settings of the node's site. */
  readonly site: SiteMembership;
  /** Reads the TLS Secrets that Ingresses reference. */
  readonly ingressSecrets: ConfigSource<Secret>;
  /** Reads the ConfigMaps with CA certificates that Gateways reference. */
  readonly ingressCaBundles: ConfigSource<ConfigMap>;
  readonly claims: NodeClaims;
  readonly #config: ConfigCache;
  readonly #connectivity: Connectivity;
  readonly #endpoints: LocalEndpoints;
  readonly #healing: LazyHealing | undefined;
  readonly #logs: AgentLogs | undefined;
  readonly #events: AgentEvents;
  readonly #lease: PodLease;
  readonly #machine: Machine;
  readonly #streams: NodeStreams;
  readonly #identity: NodeIdentity;
  readonly #link: UpLink;
  readonly #shares: PodCgroupSync;
  /** Undefined on simulated nodes. */
  readonly #housekeeping: LazyHousekeeping | undefined;
  /** Undefined on simulated nodes. */
  readonly #history: AgentHistory | undefined;
  readonly #subscriptions: Subscription[] = [];
  /** Loaded with the first pod that has a trace context. */
  #traces: Promise<PodTraces> | undefined;
  #stopped = false;
  readonly #context: AgentContext;
  readonly #supervisor: AgentSupervisor;
  #instance: AgentInstance;
  /** In a restart these are the killed instance's, so that DNS and Services continue with the pods' last state. */
  #pods: NodePods;
  #reports = 0;

  constructor(deps: NodeAgentDependencies) {
    this.#deps = deps;
    this.#options = deps.options ?? {};
    const { bus, nodeName, random, clock, logger } = deps;
    const incarnation = random.uuid();
    const link = (this.#link = new UpLink(bus, nodeName, random, new ReplyTimes(clock)));
    const site = (this.site = new SiteMembership(deps));
    const feeds = (this.feeds = new FeedSubscriptions(deps, () => this.statusChanged()));
    feeds.setBroadcastsEnabled(false); // Until the registration shows whether the node is in a site.
    site.onChange((settings) => feeds.setBroadcastsEnabled(!settings));
    const connectivity = (this.#connectivity = new Connectivity(deps, deps.feedCache !== undefined));
    const config = (this.#config = new ConfigCache({
      link,
      clock,
      feeds,
      connectivity,
      site,
      cache: deps.configCache,
      subscribesToServices: this.#options.serviceLinks,
      onChange: (key) => this.#pods.configChanged(key),
    }));
    this.ingressSecrets = config.forProxy('Secret');
    this.ingressCaBundles = config.forProxy('ConfigMap');
    this.#endpoints = new LocalEndpoints({
      nodeName,
      clock,
      feeds: deps.feedCache && feeds,
      pods: () => this.#pods.all(),
      heldPods: () => this.#pods.held,
    });
    connectivity.onChange((isOffline) => this.#setOffline(isOffline));
    const machine = (this.#machine = new Machine(deps.runtime, this.#options, clock));
    site.onChange((settings) => {
      machine.isInSite = settings !== undefined;
      for (const worker of this.#pods.all()) worker.wake();
    });
    const recordsNodeEvents = this.#options.nodeEvents !== false;
    const events = (this.#events = new AgentEvents({ ...deps, link, machine, site, recordsNodeEvents }));
    const namespaceUids = new NamespaceUids((worker) => {
      this.#logs?.podChanged(worker);
      void this.#recordVolumeOwner(worker.pod);
    });
    const view: AgentView = {
      ...deps,
      link,
      machine,
      pods: () => this.pods,
      event: this.recordPodEvent,
      namespaceUidOf: (worker) => namespaceUids.of(worker),
    };
    this.#logs = deps.createLogs?.(view);
    this.#healing =
      deps.loadHealing &&
      new LazyHealing(
        deps.loadHealing,
        {
          nodeName,
          clock,
          logger,
          site,
          feeds,
          machine,
          endpoints: this.#endpoints,
          pods: view.pods,
          isDesired: (uid) => this.#instance.desired.has(uid),
          statusChanged: () => this.statusChanged(),
        },
        deps.healingRole ?? {},
      );
    this.claims = new NodeClaims({ ...deps, link });
    const lease = (this.#lease = new PodLease({
      ...deps,
      link,
      site,
      waiting: () => [...this.#instance.desired.pods.keys()].filter((uid) => !this.#instance.pods.get(uid)),
      onChange: () => this.#applyLease(),
    }));
    const identity = (this.#identity = new NodeIdentity({
      ...deps,
      incarnation,
      addresses: () => machine.hostIPs,
      hasPods: () => this.#pods.size > 0 || this.#pods.hasOrphans,
      onChange: () => this.#followIdentity(),
    }));
    this.#shares = new PodCgroupSync({ ...deps, machine, pods: view.pods });
    this.#history = deps.host && deps.createHistory?.(deps.host, view);
    const podFault: NodeQueryHandler = (...query) => this.#running().faults!.query(...query);
    const queries: Record<string, NodeQueryHandler> = {
      ...this.#logs?.queries,
      ...(deps.createFaults && { podFault, podLatency: podFault }),
      ...trashQueries(deps.volumes),
      'volume-usage': async (request, send) => {
        const { reportVolumeUsage } = await import('../housekeeping/report-volume-usage.js');
        const disk = { imageDirectory: machine.imageDirectory, evictionHard: this.#options.evictionHard };
        await send(await reportVolumeUsage(deps.volumes, request ?? {}, disk));
      },
      history: this.#history?.query ?? (async () => {}),
      claims: async (_, send) => send(await this.#streams.claimUsage()),
    };
    const activeFaults = () => this.#instance.faults?.active();
    this.#streams = new NodeStreams({ ...deps, machine, site, queries, activeFaults, pods: view.pods });
    const shrinkLogs = async (fraction: number) => this.#logs?.shrink(fraction);
    const housekeepingDeps = {
      ...deps,
      machine,
      shrinkLogs,
      trash: deps.volumes.trash,
      sizes: deps.volumes.sizes,
      reconcileUnclaimed: () => deps.volumes.unclaimed?.reconcile(this.#instance.services.findNamespace),
      pods: view.pods,
      event: events.recordNodeEvent.bind(events),
      podEvent: this.recordPodEvent,
      reachesControlPlane: async (budgetMs: number) =>
        this.#instance.registration.isRegistered && link.isAnswering(budgetMs),
      canReplacePod: ({ pod: { metadata } }: PodWorker, budgetMs: number) => {
        const { namespace = '', name, uid } = metadata;
        return link.ask('canReplacePod', { namespace, pod: { name, uid } }, budgetMs).catch(() => false);
      },
      saveStatus: (worker: PodWorker) => this.#pods.saveStatus(worker),
    };
    this.#housekeeping = deps.loadHousekeeping && new LazyHousekeeping(deps.loadHousekeeping, housekeepingDeps);
    this.#supervisor = new AgentSupervisor({
      nodeName,
      clock,
      logger,
      earlierRestarts: this.#options.earlierRestarts,
      replace: () => this.#replaceInstance(),
    });
    this.#context = {
      incarnation,
      startedMs: clock.monotonic(),
      link,
      identity,
      lease,
      machine,
      site,
      connectivity,
      feeds,
      config,
      endpoints: this.#endpoints,
      claims: this.claims,
      events,
      namespaceUids,
      shares: this.#shares,
      view,
      logs: this.#logs,
      housekeeping: this.#housekeeping,
      restarts: () => this.#supervisor.restarts,
      nextReportSerial: () => ({ incarnation, number: ++this.#reports }),
      publishPods: (pods) => this.#publishPods(pods),
    };
    this.#instance = new AgentInstance(deps, this.#context);
    this.#pods = this.#instance.pods;
  }

  /** Requests a tunnel to the API for a pod. Resolves once a gateway has opened a stream for it. */
  connectApi(id: string): Promise<void> {
    return this.#link.ask('connectApi', { id });
  }

  /** Records an Event about the node. */
  recordEvent(type: 'Normal' | 'Warning', reason: string, message: string): void {
    this.#events.recordNodeEvent(type, reason, message);
  }

  readonly recordPodEvent: PodServices['event'] = (pod, type, reason, message, container) => {
    this.#events.recordPodEvent(pod, type, reason, message, container);
    if (!this.#traces) return;
    const event = {
      uid: pod.metadata.uid,
      isWarning: type === 'Warning',
      reason,
      container,
      atMs: this.#deps.clock.now(),
    };
    void this.#traces.then((traces) => traces.record(event));
  };

  /** Sends a changed node status without waiting for the next heartbeat. */
  statusChanged(): void {
    void this.#instance.registration.sendHeartbeat();
  }

  /** Reports the node's CSI drivers to the API. */
  reportDrivers(drivers: Parameters<NodeUpProtocol['storageDrivers']>[0]): Promise<void> {
    return this.#link.ask('storageDrivers', drivers);
  }

  /** Deletes this node's ResourceSlices of a DRA driver. */
  removeSlices(driver: string): Promise<void> {
    return this.#link.ask('removeSlices', { driver });
  }

  get nodeName(): string {
    return this.#deps.nodeName;
  }

  /** The workers of this node's pods, for inspection. */
  get pods(): Iterable<PodWorker> {
    return this.#pods.all();
  }

  /**
   * Starts the agent and resolves after the first registration. Until then, the agent runs the pods from its saved
   * state.
   */
  async start(): Promise<void> {
    const { dataStore, clock, volumes } = this.#deps;
    const instance = this.#instance;
    this.#logs?.start();
    instance.watchRuntime();
    await this.site.load();
    await this.#lease.start();
    const saved = await dataStore.load();
    if (saved) instance.desired.restore(saved, clock.now());
    this.#identity.start(saved?.pods ?? []);
    if (this.#identity.mayAct) this.#listen();
    await this.#healing?.setEnabled(this.#identity.mayAct);
    if (volumes.unclaimed) await recordMissingOwners(saved?.pods ?? [], (pod) => this.#recordVolumeOwner(pod));
    await instance.connect();
    this.#housekeeping?.start();
    this.#history?.start();
    this.#connectivity.start();
    await instance.registration.start();
    this.#supervisor.markStarted();
  }

  #kill(): AgentRestarts {
    // The next instance would start the pods again.
    if (this.#machine.isShuttingDown) throw new StatusError(409, 'Conflict', 'its node is shutting down');
    return this.#supervisor.kill();
  }

  async #replaceInstance(): Promise<void> {
    const { dataStore, clock } = this.#deps;
    const killed = this.#instance;
    // Only a running instance can stop the pods when their lease expires.
    await killed.kill(Math.min(DRAIN_MS, Math.max(0, -this.#lease.overdueMs)));
    const saved = await dataStore.load();
    if (this.#stopped) return;
    const instance = (this.#instance = new AgentInstance(this.#deps, this.#context, killed));
    if (saved) instance.desired.restore(saved, clock.now());
    instance.watchRuntime();
    await instance.connect();
    this.#connectivity.expectRegistration();
    await instance.registration.start();
  }

  #publishPods(pods: NodePods): void {
    this.#pods = pods;
    this.#endpoints.podChanged();
    void this.#logs?.releaseMissing();
  }

  /** For work on pods. Throws ServiceUnavailableError in a restart. */
  #running(): AgentInstance {
    if (!this.#instance.isStopped && this.#pods === this.#instance.pods) return this.#instance;
    throw new ServiceUnavailableError('the node agent is restarting');
  }

  /** An instance that is starting applies the lease by itself. */
  #applyLease(): void {
    if (this.#instance.isManagingPods) this.#instance.pods.applyLease();
  }

  /** A copy of a machine would otherwise answer the requests and streams that are meant for the original. */
  #listen(): void {
    if (this.#stopped || this.#subscriptions.length > 0) return;
    const { bus, nodeName, clock } = this.#deps;
    const metrics = new LazyCustomMetrics(clock, this.#deps.host, () => this.#pods.all());
    this.#subscriptions.push(
      bus.subscribe(nodeDownSubject(nodeName), (message) => this.#onMessage(message)),
      bus.serve(nodeAskSubject(nodeName), (ask) => this.#onRequest(ask, metrics)),
      bus.serveStreams(nodeStreamSubject(nodeName), (open, stream) => {
        void this.#streams.serve(open as StreamOpen, stream);
      }),
    );
  }

  #onRequest(ask: Ask, metrics: LazyCustomMetrics): Promise<unknown> {
    const { desired, registration, backups } = this.#instance;
    if (ask.method === 'ping') registration.handlePing((ask.message ?? {}) as NodePing);
    return handleNodeRequest(ask, {
      desired,
      volumes: this.#deps.volumes,
      streams: this.#streams,
      metrics,
      backups: backups && (() => this.#running().backups!),
      claims: this.claims,
      kill: () => this.#kill(),
    });
  }

  #stopListening(): void {
    for (const subscription of this.#subscriptions.splice(0)) subscription.unsubscribe();
  }

  #followIdentity(): void {
    const { mayAct } = this.#identity;
    void this.#healing?.setEnabled(mayAct);
    if (!mayAct) return this.#stopListening();
    this.#listen();
    this.#applyLease();
  }

  /** Stops the agent and leaves containers running. Idempotent. */
  async stop(): Promise<void> {
    if (this.#stopped) return;
    this.#stopped = true;
    const stopping = this.#instance.stop();
    this.#lease.stop();
    this.#identity.stop();
    this.#stopListening();
    this.feeds.stop();
    this.#connectivity.stop();
    this.#endpoints.stop();
    this.claims.stop();
    this.#shares.stop();
    this.#housekeeping?.stop();
    void this.#traces?.then((traces) => traces.stop());
    await Promise.all([stopping, this.#history?.stop(), this.#logs?.stop(), this.#healing?.stop()]);
  }

  #recordVolumeOwner(pod: Pod): Promise<void> {
    return recordVolumeOwner(this.#instance.services, pod).catch(({ message }: Error) =>
      this.#deps.logger.warn(
        { uid: pod.metadata.uid, error: message },
        "failed to record the owner of a pod's volumes",
      ),
    );
  }

  #setOffline(isOffline: boolean): void {
    const { feedCache, configCache, localApi } = this.#deps;
    this.feeds.setOffline(isOffline);
    this.#endpoints.setOffline(isOffline);
    // What the node knows now may have to last, and a power failure often follows.
    if (isOffline) for (const cache of [feedCache, configCache, localApi]) void cache?.flush();
    // Renews expired tokens, and retries what needed the control plane.
    else if (configCache) for (const worker of this.#pods.all()) worker.configChanged();
  }

  #traceNewPods(pods: readonly Pod[], traceParents: TraceParents): void {
    const [added, atMs] = [pods.filter(({ metadata }) => !this.#pods.get(metadata.uid)), this.#deps.clock.now()];
    this.#traces ??= import('./pod-traces.js').then(
      (module) => new module.PodTraces({ ...this.#deps, link: this.#link }),
    );
    void this.#traces.then((traces) => traces.begin(added, traceParents, atMs));
  }

  #onMessage(message: unknown): void {
    if (this.#stopped) return;
    const down = message as { [M in keyof NodeDownProtocol]?: Parameters<NodeDownProtocol[M]>[0] };
    this.site.receive(down);
    if (down.traceParents) this.#traceNewPods((down.changed ?? down.desired)?.pods ?? [], down.traceParents);
    if ((down.changed ?? down.desired)?.hasPolicies) this.feeds.expectPolicies();
    // The next instance gets all pods when it registers.
    const instance = this.#instance.isStopped ? undefined : this.#instance;
    if (down.desired) instance?.replacePods(down.desired, false);
    if (down.changed) instance?.sync.change(down.changed);
    if (down.configChanged) this.#config.handleNotification(down.configChanged);
    if (down.feed) this.feeds.receiveDirect(down.feed);
  }
}
