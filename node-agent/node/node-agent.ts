/**
 * The agent of one node. It runs the pods that the control plane assigns and keeps them running while the control plane
 * is unreachable. It only makes outbound connections, through its node-link. This file wires the components together
 * and dispatches incoming messages.
 */
import type { Subscription } from '../../bus/bus.js';
import { nodeAskSubject, nodeDownSubject, nodeStreamSubject } from '../../bus/subjects.js';
import type { Timer } from '../../runtime/process/clock.js';
import type { DesiredPods, NodeDownProtocol, NodeUpProtocol, StreamOpen } from '../../schemas/messages/node-link.js';
import type { ConfigMap, Pod, Secret } from '../../schemas/meta/object.js';
import type { ConfigSource } from '../ingress-proxy/read-config.js';
import { Connectivity } from '../offline/connectivity.js';
import { LocalEndpoints } from '../offline/local-endpoints.js';
import { ExecSlots } from '../probes/exec-slots.js';
import { NodeClaims } from '../claims/node-claims.js';
import { trashQueries } from '../volumes/trash-queries.js';
import { Adoption } from './adoption.js';
import { AgentEvents } from './agent-events.js';
import { agentLimits } from '../agent-limits.js';
import type { NodeAgentOptions, NodeAgentDependencies } from './agent-dependencies.js';
import { ConfigCache } from './config-cache.js';
import { DesiredState } from './desired-state.js';
import { OwnHeartbeat } from './heartbeat-schedule.js';
import { FeedSubscriptions } from '../feeds/feed-subscriptions.js';
import { LazyCustomMetrics } from './lazy-custom-metrics.js';
import { LazyHousekeeping } from './lazy-housekeeping.js';
import { Machine } from './machine.js';
import { NamespaceUids } from './namespace-uids.js';
import { handleNodeRequest } from './node-requests.js';
import { NodeIdentity } from './node-identity.js';
import { NodePods } from './node-pods.js';
import type { NodeQueryHandler } from './node-queries.js';
import { NodeStreams } from './node-streams.js';
import type { PodWorker } from '../pod/pod-worker.js';
import { PodLease } from './pod-lease.js';
import { PodSync } from './pod-sync.js';
import type { PodServices } from '../pod/pod-services.js';
import { PodCgroupSync } from './pod-cgroup-sync.js';
import { Registration } from './registration.js';
import { ReplyTimes } from './reply-times.js';
import { RuntimeConnection } from './runtime-connection.js';
import { SiteMembership } from './site-membership.js';
import { StateSaver } from './state-saver.js';
import { StatusReporter } from './status-reporter.js';
import { UpLink } from './up-link.js';
import type { PodTraces } from './pod-traces.js';
import type { TraceParents } from '../../schemas/messages/traces.js';
import { recordVolumeOwner } from '../pod/inherited-volumes.js';
import type { AgentBackups, AgentFaults, AgentHistory, AgentLogs, AgentView } from './agent-features.js';
import { LazyHealing } from './lazy-healing.js';

export class NodeAgent {
  readonly #deps: NodeAgentDependencies;
  readonly #services: PodServices;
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
  readonly #backups: AgentBackups | undefined;
  readonly #faults: AgentFaults | undefined;
  readonly #events: AgentEvents;
  readonly #reporter: StatusReporter;
  readonly #desired = new DesiredState();
  readonly #saver: StateSaver;
  readonly #adoption: Adoption;
  readonly #pods: NodePods;
  readonly #lease: PodLease;
  readonly #machine: Machine;
  readonly #streams: NodeStreams;
  readonly #registration: Registration;
  readonly #identity: NodeIdentity;
  readonly #link: UpLink;
  readonly #sync: PodSync;
  readonly #runtime: RuntimeConnection;
  readonly #shares: PodCgroupSync;
  /** Undefined on simulated nodes. */
  readonly #housekeeping: LazyHousekeeping | undefined;
  /** Undefined on simulated nodes. */
  readonly #history: AgentHistory | undefined;
  readonly #subscriptions: Subscription[] = [];
  /** Loaded with the first pod that has a trace context. */
  #traces: Promise<PodTraces> | undefined;
  #stopped = false;
  #heartbeat: Timer | undefined;

  constructor(deps: NodeAgentDependencies) {
    this.#deps = deps;
    this.#options = deps.options ?? {};
    const { bus, nodeName, random, clock, turn, logger } = deps;
    const incarnation = random.uuid();
    const link = (this.#link = new UpLink(bus, nodeName, random, new ReplyTimes(clock)));
    const site = (this.site = new SiteMembership(deps));
    const feeds = (this.feeds = new FeedSubscriptions(deps, () => void this.#registration.sendHeartbeat()));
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
    });
    connectivity.onChange((isOffline) => this.#setOffline(isOffline));
    const desired = this.#desired;
    const machine = (this.#machine = new Machine(deps.runtime, this.#options, clock));
    site.onChange((settings) => {
      machine.isInSite = settings !== undefined;
      for (const worker of this.#pods.all()) worker.wake();
    });
    const adoption = (this.#adoption = new Adoption(deps.runtime, deps.volumes, logger));
    const saver = (this.#saver = new StateSaver(deps, desired));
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
      pods: () => pods.all(),
      event: this.recordPodEvent,
      namespaceUidOf: (worker) => namespaceUids.of(worker),
    };
    this.#logs = deps.createLogs?.(view);
    this.#backups = deps.createBackups?.(view);
    const faults = (this.#faults = deps.createFaults?.(view));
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
          isDesired: (uid) => desired.has(uid),
          statusChanged: () => this.statusChanged(),
        },
        deps.canHoldSpares ?? true,
      );
    const reporter = (this.#reporter = new StatusReporter({
      clock,
      turn,
      logger,
      namespaceUids,
      unclaimed: deps.volumes.unclaimed,
      report: (message) => this.#sync.report(message),
      onLost: (error) => registration.lost(error),
    }));
    this.claims = new NodeClaims({ ...deps, link });
    const services = (this.#services = this.#servicesOf(config, namespaceUids));
    const lease = (this.#lease = new PodLease({
      ...deps,
      link,
      site,
      waiting: () => [...desired.pods.keys()].filter((uid) => !this.#pods.get(uid)),
      onChange: () => this.#pods.applyLease(),
    }));
    const identity = (this.#identity = new NodeIdentity({
      ...deps,
      incarnation,
      addresses: () => machine.hostIPs,
      hasPods: () => this.#pods.size > 0 || this.#pods.hasOrphans,
      onChange: () => this.#followIdentity(),
    }));
    const pods = (this.#pods = new NodePods({
      mayStartPods: () => identity.mayAct,
      lease,
      clock,
      link,
      machine,
      config,
      desired,
      adoption,
      reporter,
      saver,
      services,
      isOffline: () => !this.#registration.isRegistered,
    }));
    const registration = (this.#registration = new Registration({
      ...deps,
      incarnation,
      link,
      machine,
      desired,
      feeds,
      site,
      registered: (message) => this.#registered(message),
      lost: () => {
        reporter.pause();
        connectivity.set('offline');
      },
      identity,
      displaced: () => this.#sync.abandon(),
      onRefusal: this.#options.onRefusal,
      onConfigSerial: (serial) => config.handleSerial(serial),
      onLogSinks: (digest) => this.#logs?.handleSinks(digest),
      onSent: (status) => events.nodeStatusSent(status),
      beforeRegistration: this.#options.beforeRegistration,
      onRegistrationError: this.#options.onRegistrationError,
    }));
    const shared = { clock, machine, adoption, pods };
    this.#sync = new PodSync({ ...shared, incarnation, link, desired, saver, reporter, registration });
    this.#runtime = new RuntimeConnection({ ...deps, ...shared, connected: () => this.#connected() });
    this.#shares = new PodCgroupSync({ ...deps, machine, pods: () => pods.all() });
    this.#history = deps.host && deps.createHistory?.(deps.host, view);
    const queries: Record<string, NodeQueryHandler> = {
      ...this.#logs?.queries,
      ...(faults && { podFault: faults.query, podLatency: faults.query }),
      ...trashQueries(deps.volumes),
      'volume-usage': async (request, send) => {
        const { reportVolumeUsage } = await import('../housekeeping/report-volume-usage.js');
        const disk = { imageDirectory: machine.imageDirectory, evictionHard: this.#options.evictionHard };
        await send(await reportVolumeUsage(deps.volumes, request ?? {}, disk));
      },
      history: this.#history?.query ?? (async () => {}),
      claims: async (_, send) => send(await this.#streams.claimUsage()),
    };
    this.#streams = new NodeStreams({ ...deps, machine, site, queries, faults, pods: () => pods.all() });
    const shrinkLogs = async (fraction: number) => this.#logs?.shrink(fraction);
    const housekeepingDeps = {
      ...deps,
      machine,
      shrinkLogs,
      trash: deps.volumes.trash,
      sizes: deps.volumes.sizes,
      reconcileUnclaimed: () => deps.volumes.unclaimed?.reconcile(services.findNamespace),
      pods: () => pods.all(),
      event: events.recordNodeEvent.bind(events),
      podEvent: this.recordPodEvent,
      reachesControlPlane: async (budgetMs: number) => registration.isRegistered && link.isAnswering(budgetMs),
      canReplacePod: ({ pod: { metadata } }: PodWorker, budgetMs: number) => {
        const { namespace = '', name, uid } = metadata;
        return link.ask('canReplacePod', { namespace, pod: { name, uid } }, budgetMs).catch(() => false);
      },
      saveStatus: (worker: PodWorker) => pods.saveStatus(worker),
    };
    this.#housekeeping = deps.loadHousekeeping && new LazyHousekeeping(deps.loadHousekeeping, housekeepingDeps);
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
    void this.#registration.sendHeartbeat();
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
    const { dataStore, clock, random, volumes } = this.#deps;
    this.#logs?.start();
    this.#runtime.watch();
    await this.site.load();
    await this.#lease.start();
    const saved = await dataStore.load();
    if (saved) this.#desired.restore(saved, clock.now());
    this.#identity.start(saved?.pods ?? []);
    if (this.#identity.mayAct) this.#listen();
    await this.#healing?.setEnabled(this.#identity.mayAct);
    // Earlier releases recorded no owners, and these pods may have been deleted since.
    if (volumes.unclaimed) for (const pod of saved?.pods ?? []) await this.#recordVolumeOwner(pod);
    // Thaws pods before their probes begin.
    if (volumes.builtIn) await this.#backups?.start();
    if (this.#faults) await this.#faults.start();
    await this.#runtime.connect();
    const heartbeats = this.#deps.heartbeats ?? new OwnHeartbeat(clock, random);
    this.#heartbeat = heartbeats.add(() => void this.#registration.sendHeartbeat({ ifDue: true }));
    this.#housekeeping?.start();
    this.#history?.start();
    this.#connectivity.start();
    await this.#registration.start();
  }

  /** A copy of a machine would otherwise answer the requests and streams that are meant for the original. */
  #listen(): void {
    if (this.#stopped || this.#subscriptions.length > 0) return;
    const { bus, nodeName, clock, volumes } = this.#deps;
    const metrics = new LazyCustomMetrics(clock, this.#deps.host, () => this.#pods.all());
    this.#subscriptions.push(
      bus.subscribe(nodeDownSubject(nodeName), (message) => this.#onMessage(message)),
      bus.serve(nodeAskSubject(nodeName), (ask) => {
        if (ask.method === 'ping') this.#registration.resumeSoon();
        return handleNodeRequest(ask, {
          desired: this.#desired,
          volumes,
          streams: this.#streams,
          metrics,
          backups: this.#backups,
          claims: this.claims,
        });
      }),
      bus.serveStreams(nodeStreamSubject(nodeName), (open, stream) => {
        void this.#streams.serve(open as StreamOpen, stream);
      }),
    );
  }

  #stopListening(): void {
    for (const subscription of this.#subscriptions.splice(0)) subscription.unsubscribe();
  }

  #followIdentity(): void {
    const { mayAct } = this.#identity;
    void this.#healing?.setEnabled(mayAct);
    if (!mayAct) return this.#stopListening();
    this.#listen();
    if (this.#machine.connected) this.#pods.applyLease();
  }

  /** Stops the agent and leaves containers running. Idempotent. */
  async stop(): Promise<void> {
    if (this.#stopped) return;
    this.#stopped = true;
    this.#heartbeat?.cancel();
    this.#registration.stop();
    this.#lease.stop();
    this.#runtime.stop();
    this.#identity.stop();
    this.#stopListening();
    this.feeds.stop();
    this.#connectivity.stop();
    this.#endpoints.stop();
    this.#pods.stop();
    this.claims.stop();
    this.#shares.stop();
    this.#housekeeping?.stop();
    void this.#traces?.then((traces) => traces.stop());
    await Promise.all([
      this.#saver.stop(),
      this.#history?.stop(),
      this.#logs?.stop(),
      this.#healing?.stop(),
      this.#backups?.stop(),
      this.#faults?.active()?.stop(),
    ]);
  }

  #recordVolumeOwner(pod: Pod): Promise<void> {
    return recordVolumeOwner(this.#services, pod).catch(({ message }: Error) =>
      this.#deps.logger.warn(
        { uid: pod.metadata.uid, error: message },
        "failed to record the owner of a pod's volumes",
      ),
    );
  }

  #servicesOf(config: ConfigCache, namespaceUids: NamespaceUids): PodServices {
    const { clusterDomain = 'cluster.local', clusterDns, apiService } = this.#options;
    return {
      ...this.#deps,
      slots: new ExecSlots(agentLimits.execProbesMax, this.#deps.clock),
      config,
      faults: this.#faults,
      claims: this.claims,
      clusterDomain,
      clusterDns,
      apiService,
      machine: this.#machine,
      workers: () => this.#pods.all(),
      findNamespace: (namespace) => this.#link.ask('findNamespace', { namespace }),
      hasOrphans: () => this.#pods.hasOrphans,
      namespaceUidOf: (uid) => {
        const worker = this.#pods.get(uid);
        return worker && namespaceUids.of(worker);
      },
      allowsCachedImages: () => this.site.settings?.allowCachedImages === true,
      isInSite: () => this.#machine.isInSite,
      isSynced: () => this.#adoption.isSynced,
      readPullSecret: (namespace, name) => config.pullSecret(namespace, name),
      event: this.recordPodEvent,
      recordPull: async (...image) => this.#housekeeping?.recordPull(...image),
      requiredCredentials: async (...image) => this.#housekeeping?.requiredCredentials(...image),
      applyPodCgroups: (uid) => this.#shares.apply(uid),
      changed: (actor) => {
        if (actor.terminating) this.#faults?.active()?.thaw(actor.uid);
        this.#shares.changed();
        this.#logs?.podChanged(actor);
        this.#endpoints.podChanged();
        this.#pods.changed(actor);
      },
      onRemoved: (actor) => {
        this.#logs?.podRemoved(actor);
        this.#endpoints.podChanged();
        void this.#pods.onRemoved(actor);
      },
    };
  }

  /** Called when the container runtime has listed the node's containers. */
  #connected(): void {
    void this.#logs?.releaseMissing();
    if (this.#registration.isRegistered) this.#pods.removeOrphans();
    this.#sync.resume();
    this.#pods.applyLease();
  }

  #registered(desired: DesiredPods): void {
    this.feeds.setBroadcastsEnabled(!this.site.settings);
    this.#connectivity.set('online');
    this.#reporter.resume();
    this.#events.resume();
    this.#replace(desired, true);
    void this.#lease.renew();
  }

  /**
   * A simulated node resumes its containers from whichever pod list arrives first, because a pushed list can overtake
   * the response to the registration.
   */
  #replace(desired: DesiredPods, isAnswer: boolean): void {
    const isFirst = isAnswer || !this.#registration.isRegistered;
    const unknown = () => desired.pods.filter((pod) => !this.#pods.get(pod.metadata.uid));
    const resumed = isFirst ? this.#deps.resume?.(unknown()) : undefined;
    if (resumed) this.#adoption.add(resumed.sandboxes, resumed.containers);
    this.#sync.replace(desired, isAnswer);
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
    if (down.desired) this.#replace(down.desired, false);
    if (down.changed) this.#sync.change(down.changed);
    if (down.configChanged) this.#config.handleNotification(down.configChanged);
    if (down.feed) this.feeds.receiveDirect(down.feed);
  }
}
