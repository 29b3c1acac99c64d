/**
 * One instance of the actor `node-agent/NODE`: the session with the control plane, the desired pods and their workers.
 * A kill discards all of it. The next instance starts from the saved pods and adopts their containers.
 */
import type { Timer } from '../../runtime/process/clock.js';
import type { DesiredPods } from '../../schemas/messages/node-link.js';
import { agentLimits } from '../agent-limits.js';
import type { PodServices } from '../pod/pod-services.js';
import type { PodWorker } from '../pod/pod-worker.js';
import { ExecSlots } from '../probes/exec-slots.js';
import { Adoption } from './adoption.js';
import type { AgentContext } from './agent-context.js';
import type { NodeAgentDependencies } from './agent-dependencies.js';
import type { AgentBackups, AgentFaults } from './agent-features.js';
import { DesiredState } from './desired-state.js';
import { fenceLink, fenceRuntime, fenceVolumes } from './fenced-ports.js';
import { OwnHeartbeat } from './heartbeat-schedule.js';
import { HeldPods } from './held-pods.js';
import { InstanceFence } from './instance-fence.js';
import { NodePods } from './node-pods.js';
import { PodSync } from './pod-sync.js';
import { Registration } from './registration.js';
import { RuntimeConnection } from './runtime-connection.js';
import { StateSaver } from './state-saver.js';
import { StatusReporter } from './status-reporter.js';

export class AgentInstance {
  readonly desired = new DesiredState();
  readonly pods: NodePods;
  readonly registration: Registration;
  readonly sync: PodSync;
  readonly services: PodServices;
  readonly backups: AgentBackups | undefined;
  readonly faults: AgentFaults | undefined;
  readonly #fence: InstanceFence;
  readonly #adoption: Adoption;
  readonly #saver: StateSaver;
  readonly #reporter: StatusReporter;
  readonly #runtime: RuntimeConnection;
  /** A successor finds its containers in the runtime. */
  readonly #resume: NodeAgentDependencies['resume'];
  #heartbeat: Timer | undefined;
  #stopping: Promise<void> | undefined;

  constructor(
    private readonly deps: NodeAgentDependencies,
    private readonly context: AgentContext,
    previous?: AgentInstance,
  ) {
    const { turn, logger, options = {} } = deps;
    const { machine, config, lease, identity, connectivity, namespaceUids, events, logs } = context;
    const desired = this.desired;
    const fence = (this.#fence = new InstanceFence(previous && previous.#fence));
    const clock = fence.guardClock(deps.clock);
    const runtime = fenceRuntime(fence, deps.runtime);
    const volumes = fenceVolumes(fence, deps.volumes);
    const link = fenceLink(fence, context.link);
    const fenced = { ...deps, clock, runtime, volumes };
    this.#resume = previous ? undefined : deps.resume;
    // These two are not fenced, because they thaw pods when they are stopped.
    this.backups = deps.createBackups?.(context.view);
    this.faults = deps.createFaults?.(context.view);
    const adoption = (this.#adoption = new Adoption(runtime, volumes, logger));
    const dataStore = { save: (pods: DesiredPods) => fence.pass(() => deps.dataStore.save(pods)) };
    const saver = (this.#saver = new StateSaver({ ...fenced, dataStore }, desired));
    const reporter = (this.#reporter = new StatusReporter({
      clock,
      turn,
      logger,
      namespaceUids,
      unclaimed: volumes.unclaimed,
      report: (message) => this.sync.report(message),
      onLost: (error) => registration.lost(error),
    }));
    this.services = this.#servicesOf(fenced);
    const held = new HeldPods({
      clock,
      logger,
      record: deps.heldPods,
      isInSite: () => context.site.settings !== undefined,
      isConfirmed: () => adoption.isSynced && !machine.isAheadOfStore,
      findVolume: (pod, claim) => config.lastKnownVolume(pod, claim),
      onChange: () => context.endpoints.podChanged(),
      onOverruled: () => this.pods.startHeld(),
    });
    const pods = (this.pods = new NodePods({
      nodeName: deps.nodeName,
      mayStartPods: () => identity.mayAct,
      lease,
      held,
      clock,
      link,
      machine,
      config,
      desired,
      adoption,
      reporter,
      saver,
      services: this.services,
      isOffline: () => !registration.isRegistered,
    }));
    const registration: Registration = (this.registration = new Registration({
      ...fenced,
      incarnation: context.incarnation,
      startedMs: context.startedMs,
      restarts: context.restarts,
      link,
      machine,
      desired,
      feeds: context.feeds,
      site: context.site,
      registered: (message) => this.#registered(message),
      lost: () => {
        reporter.pause();
        connectivity.set('offline');
      },
      identity,
      displaced: () => this.sync.abandon(),
      onRefusal: options.onRefusal,
      onConfigSerial: (serial) => config.handleSerial(serial),
      onLogSinks: (digest) => logs?.handleSinks(digest),
      onSent: (status) => events.nodeStatusSent(status),
      beforeRegistration: options.beforeRegistration,
      onRegistrationError: previous ? undefined : options.onRegistrationError,
    }));
    const shared = { clock, machine, adoption, pods };
    const { nextReportSerial } = context;
    this.sync = new PodSync({ ...shared, nextReportSerial, link, desired, saver, reporter, registration });
    this.#runtime = new RuntimeConnection({ ...fenced, ...shared, connected: () => this.#connected() });
  }

  /** False until the runtime has listed its containers, and after a stop or a kill. */
  get isManagingPods(): boolean {
    return this.#adoption.isListed && !this.isStopped;
  }

  get isStopped(): boolean {
    return this.#stopping !== undefined;
  }

  /** Call it before `connect`, so that no event after the listing is missed. */
  watchRuntime(): void {
    this.#runtime.watch();
  }

  /** Starts the restored pods' workers. If the runtime is down, it resolves and keeps trying. */
  async connect(): Promise<void> {
    const { clock, random, volumes, heartbeats = new OwnHeartbeat(clock, random) } = this.deps;
    // Thaws pods before their probes begin.
    if (volumes.builtIn) await this.backups?.start();
    if (this.faults) await this.faults.start();
    await this.#runtime.connect();
    if (!this.isStopped) this.#heartbeat = heartbeats.add(() => void this.registration.sendHeartbeat({ ifDue: true }));
  }

  /**
   * A simulated node resumes its containers from whichever pod list arrives first, because a pushed list can overtake
   * the response to the registration.
   */
  replacePods(desired: DesiredPods, isAnswer: boolean): void {
    const isFirst = isAnswer || !this.registration.isRegistered;
    const unknown = () => desired.pods.filter((pod) => !this.pods.get(pod.metadata.uid));
    const resumed = isFirst ? this.#resume?.(unknown()) : undefined;
    if (resumed) this.#adoption.add(resumed.sandboxes, resumed.containers);
    this.sync.replace(desired, isAnswer);
  }

  /** Leaves containers running. Idempotent. */
  stop(): Promise<void> {
    return (this.#stopping ??= Promise.all([this.#halt(), this.#saver.stop()]).then(() => {}));
  }

  /**
   * The instance changes nothing after this call. Resolves when the next one may start: the calls that were under way
   * have finished or have had `drainMs`, and the desired pods are saved. Never rejects. Idempotent.
   */
  kill(drainMs: number): Promise<void> {
    this.#fence.close();
    return (this.#stopping ??= this.#drain(drainMs));
  }

  async #drain(drainMs: number): Promise<void> {
    const { clock, dataStore, logger, nodeName } = this.deps;
    const expiry = Promise.withResolvers<'expired'>();
    const timer = clock.after(drainMs, () => expiry.resolve('expired'));
    const outcome = await Promise.race([Promise.allSettled([this.#halt(), this.#fence.drained()]), expiry.promise]);
    timer.cancel();
    if (outcome === 'expired') logger.warn({ node: nodeName }, 'restarting the node agent despite unfinished calls');
    await dataStore.save(this.desired.snapshot()).catch((error: Error) => {
      logger.warn({ node: nodeName, error: error.message }, 'failed to save the desired pods to disk');
    });
  }

  async #halt(): Promise<void> {
    this.#heartbeat?.cancel();
    this.registration.stop();
    this.#runtime.stop();
    this.#saver.stopRetrying();
    this.pods.stop();
    await Promise.all([this.backups?.stop(), this.faults?.active()?.stop()]);
  }

  #servicesOf(fenced: NodeAgentDependencies): PodServices {
    const { context } = this;
    const { config, machine, site, namespaceUids } = context;
    const { clusterDomain = 'cluster.local', clusterDns, apiService } = fenced.options ?? {};
    return {
      ...fenced,
      slots: new ExecSlots(agentLimits.execProbesMax, fenced.clock),
      config,
      faults: this.faults,
      claims: context.claims,
      clusterDomain,
      clusterDns,
      apiService,
      machine,
      workers: () => this.pods.all(),
      findNamespace: (namespace) => context.link.ask('findNamespace', { namespace }),
      hasOrphans: () => this.pods.hasOrphans,
      namespaceUidOf: (uid) => {
        const worker = this.pods.get(uid);
        return worker && namespaceUids.of(worker);
      },
      allowsCachedImages: () => site.settings?.allowCachedImages === true,
      isInSite: () => machine.isInSite,
      isSynced: () => this.#adoption.isSynced,
      readPullSecret: (namespace, name) => config.pullSecret(namespace, name),
      event: (...event) => {
        if (!this.#fence.isClosed) context.view.event(...event);
      },
      recordPull: async (...image) => context.housekeeping?.recordPull(...image),
      requiredCredentials: async (...image) => context.housekeeping?.requiredCredentials(...image),
      applyPodCgroups: (uid) => context.shares.apply(uid),
      changed: (worker) => this.#podChanged(worker),
      onRemoved: (worker) => this.#podRemoved(worker),
    };
  }

  #podChanged(worker: PodWorker): void {
    const { shares, logs, endpoints } = this.context;
    if (worker.terminating) this.faults?.active()?.thaw(worker.uid);
    shares.changed();
    logs?.podChanged(worker);
    endpoints.podChanged();
    this.pods.changed(worker);
  }

  #podRemoved(worker: PodWorker): void {
    const { logs, endpoints } = this.context;
    logs?.podRemoved(worker);
    endpoints.podChanged();
    if (!this.#fence.isClosed) void this.pods.onRemoved(worker);
  }

  /** Called when the container runtime has listed the node's containers. */
  #connected(): void {
    if (this.isStopped) return;
    this.context.publishPods(this.pods);
    if (this.registration.isRegistered) this.pods.removeOrphans();
    this.sync.resume();
    this.pods.applyLease();
  }

  #registered(desired: DesiredPods): void {
    const { feeds, site, connectivity, events, lease } = this.context;
    feeds.setBroadcastsEnabled(!site.settings);
    connectivity.set('online');
    this.#reporter.resume();
    events.resume();
    if (desired.hasPolicies) feeds.expectPolicies();
    this.replacePods(desired, true);
    void lease.renew();
  }
}
