/**
 * The failover loop of one control-plane node. It observes Redis and the fleet view, decides with next-step.ts,
 * performs that one step, and repeats.
 */
import type { FleetView } from './view.js';
import type { Clock } from '../../runtime/process/clock.js';
import { sleep } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { AddressName, VirtualIps } from './virtual-ips.js';
import { describeElectionWait } from './election-wait.js';
import { failoverTimings } from './failover-timings.js';
import { type RedisAction, nextStep, type Observation, type Step } from './next-step.js';
import { AgeTracker } from './age-tracker.js';
import { ServerGoneError, type StoreServer, type StoreServerState } from './store-server.js';
import type { ReadView, ViewRegister } from './view-register.js';

export interface FailoverDependencies {
  readonly me: string;
  /** The current names of all control-plane nodes. The first one creates the initial view. */
  readonly machines: () => readonly string[];
  /** Whether this node is being drained. */
  readonly isLeaving?: () => boolean;
  readonly register: ViewRegister;
  readonly server: StoreServer;
  readonly addresses: VirtualIps;
  /** Whether this node's gateway responds. */
  readonly isApiAlive: () => boolean;
  /** Whether it is shutting down, and still serves connections that moving the virtual IP would break. */
  readonly isApiDraining?: () => boolean;
  readonly clock: Clock;
  readonly logger: Logger;
}

const NAMES: readonly AddressName[] = ['store', 'api'];
/** An election that lasts this long is logged, with what it waits for. */
const SLOW_ELECTION_MS = 5_000;

export class FailoverManager {
  readonly #ages: AgeTracker;
  /** Initially all addresses, because a previous run may have left any of them behind. */
  readonly #held = new Set<AddressName>(NAMES);
  #isStopping = false;
  #loggedWait: string | undefined;

  constructor(private readonly deps: FailoverDependencies) {
    this.#ages = new AgeTracker(deps.clock);
    this.#ages.renew('server');
  }

  /** Runs until `stop` is called. */
  async run(): Promise<void> {
    while (!this.#isStopping) {
      let pauseMs: number = failoverTimings.hurryMs;
      try {
        pauseMs = await this.#iterate();
      } catch (error) {
        this.#ages.forget('voter');
        this.deps.logger.warn({ error: (error as Error).message }, 'failover step failed');
      }
      await sleep(this.deps.clock, pauseMs);
    }
    for (const name of this.#held) await this.deps.addresses.release(name);
  }

  stop(): void {
    this.#isStopping = true;
  }

  /** Returns the delay before the next iteration. */
  async #iterate(): Promise<number> {
    const server = await this.#observeServer();
    const read = await this.deps.register.read();
    const observation = this.#observe(read.view, server);
    const step = nextStep(read.view, observation);
    if (read.view) this.#logWait(read.view, observation);
    for (const name of this.#held) if (!step.holds.includes(name)) await this.#release(name);
    if (read.view) await this.#directClients(read.view);
    if (step.action) await this.#act(step.action);
    if (step.view) await this.#commit(read, step.view, step);
    const isSteady = read.view?.store.kind === 'reign' && read.view.store.isOpen && !step.action;
    return isSteady ? failoverTimings.beatEveryMs / 4 : failoverTimings.hurryMs;
  }

  #logWait({ store, members }: FleetView, { viewAgeMs }: Observation): void {
    const isSlow = store.kind === 'election' && viewAgeMs >= SLOW_ELECTION_MS;
    const wait = isSlow ? describeElectionWait(store, members) : undefined;
    if (wait !== undefined && wait !== this.#loggedWait) this.deps.logger.warn({}, wait);
    this.#loggedWait = wait;
  }

  async #observeServer(): Promise<StoreServerState | undefined> {
    try {
      const seen = await this.deps.server.observe();
      this.#ages.renew('server');
      return seen;
    } catch (error) {
      if (error instanceof ServerGoneError) this.#ages.forget('server');
      return undefined;
    }
  }

  #observe(view: FleetView | undefined, server: StoreServerState | undefined): Observation {
    const ages = this.#ages;
    const { me, machines, isLeaving = () => false, isApiAlive, isApiDraining } = this.deps;
    const { store, api } = view ?? {};
    const isApiServed = isApiAlive() || (api?.owner === me && isApiDraining?.() === true);
    if (isApiServed) ages.renew('api server');
    const ofStore = store?.kind === 'reign' ? `${store.owner} ${store.beat}` : '';
    return {
      me,
      machines: machines(),
      isLeaving: isLeaving(),
      server,
      isServing: this.#held.has('store'),
      serverSilentMs: ages.last('server'),
      apiSilentMs: isApiServed ? 0 : ages.last('api server'),
      storeStaleMs: ages.changed('store', `${view?.number} ${ofStore}`),
      apiStaleMs: ages.changed('api', `${api?.owner} ${api?.beat}`),
      // A term's view number is one higher than that of its election.
      fenceAgeMs: ages.changed('fence', String((view?.number ?? 0) - (store?.kind === 'reign' ? 1 : 0))),
      viewAgeMs: ages.changed('view', String(view?.number)),
      voterBackMs: ages.changed('voter', ''),
      heartbeatAgeMs: ages.last('beat'),
    };
  }

  /** Precedes this node's vote, and so the first write of the next primary. */
  async #directClients({ store }: FleetView): Promise<void> {
    const { me, machines, addresses } = this.deps;
    const peers = machines().filter((name) => name !== me);
    await addresses.directClients?.(store.kind === 'reign' ? store.owner : undefined, peers);
  }

  async #release(name: AddressName): Promise<void> {
    await this.deps.addresses.release(name);
    this.#held.delete(name);
  }

  /** A failure shows up in the next observation. */
  async #act(action: RedisAction): Promise<void> {
    const { server, logger } = this.deps;
    try {
      await applyAction(server, action);
      logger.info({ deed: action }, 'reconfigured the local Redis');
    } catch (error) {
      logger.debug({ deed: action, error: (error as Error).message }, 'failed to reconfigure the local Redis');
    }
  }

  /** An address lease is renewed only after a successful etcd write that started moments ago. */
  async #commit({ version, view: before }: ReadView, view: FleetView, { holds }: Step): Promise<void> {
    const { me, clock, register, addresses, logger } = this.deps;
    const untilMs = clock.monotonic() + failoverTimings.renewWithinMs;
    if (!(await register.swap(version, view))) return;
    this.#ages.renew('beat');
    if (before?.api?.owner === me && view.api === undefined)
      logger.info({}, "released the API's virtual IP, because the local gateway has stopped or does not respond");
    if (view.number !== before?.number) logger.info({ view }, 'fleet view changed');
    for (const name of holds) {
      this.#held.add(name);
      const isInTime = await addresses.renew(name, untilMs);
      if (!isInTime) logger.debug({ name }, 'the etcd write took too long to renew the address lease');
    }
  }
}

function applyAction(server: StoreServer, action: RedisAction): Promise<void> {
  switch (action.kind) {
    case 'detach':
      return server.detach();
    case 'follow':
      return server.follow(action.master);
    case 'promote':
      return server.promote();
    case 'mark':
      return server.mark(action.mark);
    case 'guard':
      return server.guard(action.isOn);
  }
}
