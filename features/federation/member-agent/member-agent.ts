/** The agent of one member of a federation. It knows the hub only as a bus, and its own cluster only as an API. */
import type { Bus, Subscription } from '../../../bus/bus.js';
import { memberAskSubject, memberHelloSubject, memberUpSubject } from '../../../bus/subjects.js';
import type { Clock, Timer } from '../../../runtime/process/clock.js';
import type { Logger } from '../../../runtime/process/logger.js';
import type { Random } from '../../../runtime/process/random.js';
import type { Turn } from '../../../runtime/process/turn.js';
import { BackOff, withJitter } from '../../../schemas/back-off.js';
import { BadRequestError, ServiceUnavailableError } from '../../../schemas/errors.js';
import type { CallForClusterBids, ClusterAward } from '../../../schemas/federation/bid.js';
import type { MetricsRequest } from '../../../schemas/federation/member-metrics.js';
import {
  MEMBER_HEARTBEAT_MS,
  type MemberDownProtocol,
  type MemberHeartbeat,
  memberLimits,
  type MemberUpProtocol,
  type WorkUpdate,
} from '../../../schemas/messages/member-link.js';
import type { ServiceLinkState } from '../../../schemas/messages/member-services.js';
import { AcceptedWorks } from './accepted-works.js';
import { ClusterBids } from './cluster-bids.js';
import type { MemberApi } from './member-api.js';
import { measurePods } from './pod-metrics.js';
import { MemberServices } from './services/member-services.js';
import type { OpenGateway } from './services/service-gateway.js';
import { StatusReporter } from './status-reporter.js';
import { WorkApplier } from './work-applier.js';
import { messageOf } from './work-status.js';
import { WorkStore } from './work-store.js';
import { UnmanagedObjects } from './unmanaged-objects.js';

const REQUEST_MS = 10_000;
/** The least time between heartbeats, and the first delay after a failed one. */
const EARLY_MS = 50;
/** Repairs whatever a watch or a report has missed. It costs the hub no commit. */
const RESYNC_MS = 600_000;

export interface MemberAgentDependencies {
  readonly name: string;
  readonly bus: Bus;
  /** Stays the same when the member joins this hub again. */
  readonly hubId?: string | undefined;
  readonly api: MemberApi;
  readonly clock: Clock;
  readonly random: Random;
  readonly turn: Turn;
  readonly logger: Logger;
  /** Without it, the member takes no part in multi-cluster Services. */
  readonly openGateway?: OpenGateway | undefined;
}

/** Makes one attempt. */
function askHub<M extends keyof MemberUpProtocol>(
  { bus, name }: Pick<MemberAgentDependencies, 'bus' | 'name'>,
  method: M,
  message: Parameters<MemberUpProtocol[M]>[0],
): ReturnType<MemberUpProtocol[M]> {
  const ask = {
    id: '',
    address: `member-link/${name}`,
    method,
    message,
    budgetMs: REQUEST_MS,
    from: 'system',
  } as const;
  return bus.ask(memberUpSubject(name), ask) as ReturnType<MemberUpProtocol[M]>;
}

export class MemberAgent implements MemberDownProtocol {
  readonly #stopping = new AbortController();
  readonly #store: WorkStore;
  readonly #reporter: StatusReporter;
  readonly #bids: ClusterBids;
  readonly #unmanaged: UnmanagedObjects;
  readonly #retries = new BackOff(EARLY_MS, MEMBER_HEARTBEAT_MS);
  readonly #timers = new Map<'heartbeat' | 'check' | 'resync', Timer>();
  readonly #subscriptions: Subscription[] = [];
  #loaded: { readonly works: AcceptedWorks; readonly applier: WorkApplier } | undefined;
  #services: MemberServices | undefined;
  #health: Pick<MemberHeartbeat, 'apiError' | 'kubernetesVersion' | 'capacity'> = {};
  #heartbeat: 'idle' | 'early' | 'sending' | 'sending, then early' = 'idle';

  constructor(private readonly deps: MemberAgentDependencies) {
    this.#store = new WorkStore(deps.api);
    this.#bids = new ClusterBids(deps.api, this.#stopping.signal, deps.clock, deps.random);
    this.#unmanaged = new UnmanagedObjects(deps.api, deps.clock, (work) => this.#loaded?.works.get(work) !== undefined);
    this.#reporter = new StatusReporter({
      session: deps.random.uuid(),
      send: (message) => askHub(deps, 'report', message),
      isWithheld: (name) => this.#loaded?.works.held?.has(name) ?? false,
      onCaughtUp: () => this.#heartbeatSoon(),
    });
  }

  /** Returns at once. The agent waits for its cluster and for the hub independently. */
  start(): void {
    const { bus, name, openGateway } = this.deps;
    const { signal } = this.#stopping;
    this.#services =
      openGateway &&
      new MemberServices({ ...this.deps, openGateway, signal, send: (sync) => askHub(this.deps, 'services', sync) });
    this.#subscriptions.push(
      bus.serve(memberAskSubject(name), async ({ method, message }) => {
        if (method === 'measure') return this.measure(message as MetricsRequest);
        if (method === 'works' || method === 'bid' || method === 'award') return this[method](message as never);
        if (method === 'services') return this.services(message as never);
        throw new BadRequestError(`the agent of ${name} has no method ${method}: upgrade it`);
      }),
      bus.onConnection((isConnected) => isConnected && this.#heartbeatSoon()),
    );
    this.#after('heartbeat', MEMBER_HEARTBEAT_MS, () => this.#sendHeartbeat());
    this.#after('resync', RESYNC_MS, () => this.#resync());
    void this.#checkApi();
  }

  stop(): void {
    this.#stopping.abort();
    for (const timer of this.#timers.values()) timer.cancel();
    for (const subscription of this.#subscriptions) subscription.unsubscribe();
  }

  async works({ updates }: { readonly updates: readonly WorkUpdate[] }): Promise<void> {
    if (!this.#loaded) throw new ServiceUnavailableError('the agent has not loaded its Works');
    this.#loaded.works.receive(updates);
  }

  async bid(call: CallForClusterBids): ReturnType<MemberDownProtocol['bid']> {
    if (!this.#loaded || this.#loaded.works.held)
      throw new ServiceUnavailableError('the member does not follow the hub');
    return this.#bids.bid(call);
  }

  async award(award: ClusterAward): Promise<void> {
    this.#bids.award(award);
  }

  measure(request: MetricsRequest): ReturnType<MemberDownProtocol['measure']> {
    return measurePods(this.deps.api, request);
  }

  async services(state: ServiceLinkState): Promise<void> {
    this.#services?.handleHub(state);
  }

  async #checkApi(): Promise<void> {
    const before = this.#health;
    try {
      await (this.#loaded ? this.#store.readMark() : this.#load());
      void this.#unmanaged.check();
      const kubernetesVersion = before.kubernetesVersion ?? (await this.deps.api.version());
      this.#health = { kubernetesVersion, capacity: await this.#bids.capacity() };
    } catch (error) {
      this.#health = { apiError: messageOf(error) };
      if (before.apiError === undefined)
        this.deps.logger.warn({ error: messageOf(error) }, "failed to use the member's API");
    }
    if (before.kubernetesVersion !== this.#health.kubernetesVersion) this.#heartbeatSoon();
    this.#after('check', MEMBER_HEARTBEAT_MS, () => this.#checkApi());
  }

  async #load(): Promise<void> {
    const saved = await this.#store.load();
    const { signal } = this.#stopping;
    signal.throwIfAborted();
    const works: AcceptedWorks = new AcceptedWorks(saved, this.#store, {
      onChange: (name) => applier.reconcile(name),
      onStale: () => this.#heartbeatSoon(),
      onChecked: () => {
        if (works.held)
          this.deps.logger.warn({ works: works.held.size }, 'the hub has lost changes; ignoring its Works');
        this.#reporter.resendAll();
      },
    });
    const applier = new WorkApplier(saved.works, {
      ...this.deps,
      store: this.#store,
      reporter: this.#reporter,
      accepted: (name) => works.get(name),
      isWithheld: (name, uid) => works.isWithheld(name, uid),
      mustKeepClaims: (name) => works.mustKeepClaims(name),
      onForgotten: (manifests) => this.#unmanaged.suspect(manifests),
      onStarted: () => this.#reporter.resendAll(),
      signal,
    });
    this.#loaded = { works, applier };
  }

  #resync(): void {
    this.#health = { ...this.#health, kubernetesVersion: undefined };
    this.#loaded?.applier.reconcileAll();
    this.#reporter.resendAll();
    this.#after('resync', withJitter(RESYNC_MS, this.deps.random), () => this.#resync());
  }

  #heartbeatSoon(): void {
    if (this.#heartbeat === 'sending') this.#heartbeat = 'sending, then early';
    if (this.#heartbeat !== 'idle') return;
    this.#heartbeat = 'early';
    this.#after('heartbeat', EARLY_MS, () => this.#sendHeartbeat());
  }

  async #sendHeartbeat(): Promise<void> {
    const { works, applier } = this.#loaded ?? {};
    const isCurrent = applier?.isStarted && !this.#reporter.isBehind;
    const heartbeat: MemberHeartbeat = {
      ...this.#health,
      position: works?.position,
      accepted: works?.mark,
      checkedGeneration: isCurrent ? works?.checkedGeneration : undefined,
      unmanagedObjects: isCurrent && works?.checkedGeneration !== undefined ? this.#unmanaged.current : undefined,
      differingWorks: works?.held && [...works.held].sort().slice(0, memberLimits.differingWorksMax),
    };
    this.#heartbeat = 'sending';
    const reply = await askHub(this.deps, 'heartbeat', heartbeat).catch(() => undefined);
    if (this.#stopping.signal.aborted) return;
    if (reply) {
      this.#retries.reset();
      works?.handleReply(heartbeat.accepted, reply);
      this.#reporter.retry();
      this.#services?.handleHub(reply.services);
    } else this.deps.bus.publish(memberHelloSubject(this.deps.name), {});
    const isEarly = this.#heartbeat !== 'sending';
    this.#heartbeat = 'idle';
    if (reply && isEarly) this.#heartbeatSoon();
    else this.#after('heartbeat', reply ? MEMBER_HEARTBEAT_MS : this.#retries.next(), () => this.#sendHeartbeat());
  }

  #after(purpose: 'heartbeat' | 'check' | 'resync', ms: number, run: () => unknown): void {
    this.#timers.get(purpose)?.cancel();
    if (!this.#stopping.signal.aborted) this.#timers.set(purpose, this.deps.clock.after(ms, run));
  }
}
