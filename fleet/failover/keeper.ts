/**
 * The failover loop of one control-plane node. It observes Redis and the fleet view, decides with next-step.ts,
 * performs that one step, and repeats.
 */
import type { FleetView } from './view.js';
import type { Clock } from '../../runtime/process/clock.js';
import { sleep } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { AddressName, HeldAddresses } from './held-addresses.js';
import { keeperTimes } from './keeper-times.js';
import { type Deed, nextStep, type Sight, type Step } from './next-step.js';
import { Since } from './since.js';
import { ServerGoneError, type StoreServer, type StoreServerSight } from './store-server.js';
import type { ReadView, ViewRegister } from './view-register.js';

export interface KeeperParts {
  readonly me: string;
  /** The current names of all control-plane nodes. The first one creates the initial view. */
  readonly machines: () => readonly string[];
  /** Whether this node is being drained. */
  readonly isLeaving?: () => boolean;
  readonly register: ViewRegister;
  readonly server: StoreServer;
  readonly addresses: HeldAddresses;
  /** Whether this node's gateway responds. */
  readonly isApiThere: () => boolean;
  readonly clock: Clock;
  readonly logger: Logger;
}

const NAMES: readonly AddressName[] = ['store', 'api'];

export class Keeper {
  readonly #since: Since;
  /** Initially all addresses, because a previous run may have left any of them behind. */
  readonly #held = new Set<AddressName>(NAMES);
  #isEnding = false;

  constructor(private readonly parts: KeeperParts) {
    this.#since = new Since(parts.clock);
    this.#since.renew('server');
  }

  /** Runs until `stop` is called. */
  async run(): Promise<void> {
    while (!this.#isEnding) {
      let pauseMs: number = keeperTimes.hurryMs;
      try {
        pauseMs = await this.#turn();
      } catch (error) {
        this.#since.forget('voter');
        this.parts.logger.warn({ error: (error as Error).message }, 'failover step failed');
      }
      await sleep(this.parts.clock, pauseMs);
    }
    for (const name of this.#held) await this.parts.addresses.giveBack(name);
  }

  end(): void {
    this.#isEnding = true;
  }

  /** Returns the delay before the next iteration. */
  async #turn(): Promise<number> {
    const server = await this.#look();
    const read = await this.parts.register.read();
    const step = nextStep(read.view, this.#sight(read.view, server));
    for (const name of this.#held) if (!step.holds.includes(name)) await this.#giveBack(name);
    if (step.deed) await this.#act(step.deed);
    if (step.view) await this.#vote(read, step.view, step);
    const isCalm = read.view?.store.kind === 'reign' && read.view.store.isOpen && !step.deed;
    return isCalm ? keeperTimes.beatEveryMs / 4 : keeperTimes.hurryMs;
  }

  async #look(): Promise<StoreServerSight | undefined> {
    try {
      const seen = await this.parts.server.look();
      this.#since.renew('server');
      return seen;
    } catch (error) {
      if (error instanceof ServerGoneError) this.#since.forget('server');
      return undefined;
    }
  }

  #sight(view: FleetView | undefined, server: StoreServerSight | undefined): Sight {
    const since = this.#since;
    const { me, machines, isLeaving = () => false, isApiThere } = this.parts;
    if (isApiThere()) since.renew('api server');
    const { store, api } = view ?? {};
    const ofStore = store?.kind === 'reign' ? `${store.owner} ${store.beat}` : '';
    return {
      me,
      machines: machines(),
      isLeaving: isLeaving(),
      server,
      isServing: this.#held.has('store'),
      serverSilentMs: since.last('server'),
      apiSilentMs: isApiThere() ? 0 : since.last('api server'),
      storeStaleMs: since.changed('store', `${view?.number} ${ofStore}`),
      apiStaleMs: since.changed('api', `${api?.owner} ${api?.beat}`),
      // A term's view number is one higher than that of its election.
      fenceAgeMs: since.changed('fence', String((view?.number ?? 0) - (store?.kind === 'reign' ? 1 : 0))),
      viewAgeMs: since.changed('view', String(view?.number)),
      voterBackMs: since.changed('voter', ''),
      beatAgeMs: since.last('beat'),
    };
  }

  async #giveBack(name: AddressName): Promise<void> {
    await this.parts.addresses.giveBack(name);
    this.#held.delete(name);
  }

  /** A failure shows up in the next observation. */
  async #act(deed: Deed): Promise<void> {
    const { server, logger } = this.parts;
    try {
      await doneBy(server, deed);
      logger.info({ deed }, 'reconfigured the local Redis');
    } catch (error) {
      logger.debug({ deed, error: (error as Error).message }, 'failed to reconfigure the local Redis');
    }
  }

  /** An address lease is renewed only after a successful etcd write that started moments ago. */
  async #vote({ version, view: before }: ReadView, view: FleetView, { holds }: Step): Promise<void> {
    const { clock, register, addresses, logger } = this.parts;
    const untilMs = clock.monotonic() + keeperTimes.renewWithinMs;
    if (!(await register.swap(version, view))) return;
    this.#since.renew('beat');
    if (view.number !== before?.number) logger.info({ view }, 'fleet view changed');
    for (const name of holds) {
      this.#held.add(name);
      const isInTime = await addresses.renew(name, untilMs);
      if (!isInTime) logger.debug({ name }, 'the etcd write took too long to renew the address lease');
    }
  }
}

function doneBy(server: StoreServer, deed: Deed): Promise<void> {
  switch (deed.kind) {
    case 'detach':
      return server.detach();
    case 'follow':
      return server.follow(deed.master);
    case 'promote':
      return server.promote();
    case 'mark':
      return server.mark(deed.mark);
    case 'guard':
      return server.guard(deed.isOn);
  }
}
