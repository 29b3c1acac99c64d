/**
 * Keeps the site's address on one live node. A node keeps it for as long as it can, because a move ends connections.
 * Nodes that cannot reach each other both hold it.
 */
import type { Clock } from '../../runtime/process/clock.js';
import { type NeighborReport, SITE_ADDRESS_CONDITION } from '../../schemas/sites/neighbors.js';
import type { ConditionTuple } from '../node/pressure.js';
import { AddressOffer } from './address-offer.js';
import type { Neighbor } from './neighbor.js';
import type { AddressHolder } from './site-network.js';

/** Outlasts a restart of the agent. */
const LEASE_MS = 10_000;
/** By then, a silent holder's lease has expired. */
const TAKE_AFTER_MS = LEASE_MS + 2_000;
/** Longer than the start of an ingress proxy. */
const YIELD_AFTER_MS = 30_000;
/** A node that has failed to assign the address does not take it from a working holder for this long. */
const UNFIT_MS = 3_600_000;
/** By then, the neighbors have noticed an outage that affects them too. */
const OUTDATED_AFTER_MS = 120_000;
const IN_USE = 'another machine uses it';

export interface AddressSituation {
  /** Undefined if this node is to hold none. */
  readonly ip: string | undefined;
  readonly neighbors: ReadonlyMap<string, Neighbor>;
  /** Why this node must not hold the address, if so. */
  readonly obstacle: string | undefined;
  readonly fitness: number;
  /** The node misses changes of pods and Services. */
  readonly isOffline?: boolean;
  /** The control plane does not know the machine, as after a restore. */
  readonly isUnknown?: boolean;
  /** The neighbors that run a rollout which this node has missed. */
  readonly newerNodes?: readonly string[];
}

interface Rival extends NonNullable<NeighborReport['address']> {
  readonly name: string;
  readonly isDetached: boolean;
  readonly goesFirst: boolean;
}

export const isHeard = ({ state, unreportedMs }: Neighbor): boolean =>
  state !== 'unreached' && unreportedMs < TAKE_AFTER_MS;

export class SiteAddress {
  #ip: string | undefined;
  #isHeld = false;
  #problem: string | undefined;
  #fitness = 0;
  /** Since when a neighbor has been fitter. */
  #outrankedMs: number | undefined;
  #isYielding = false;
  #offlineSinceMs: number | undefined;
  #newerNodes: readonly string[] = [];
  #failedMs = Number.NEGATIVE_INFINITY;
  /** Defined while this node is no member and a neighbor may be one. */
  #offer: AddressOffer | undefined;

  constructor(
    private readonly node: string,
    private readonly holder: AddressHolder,
    private readonly clock: Clock,
  ) {}

  get report(): NeighborReport['address'] {
    if (this.#ip === undefined || this.#problem || this.#isYielding) return undefined;
    return { ip: this.#ip, isHeld: this.#isHeld, fitness: this.#fitness };
  }

  get isForeign(): boolean {
    return this.#problem === IN_USE;
  }

  get conditions(): ConditionTuple[] {
    if (this.#ip === undefined) return [];
    const address = `the site's address ${this.#ip}`;
    if (this.#problem)
      return [[SITE_ADDRESS_CONDITION, 'False', 'Unusable', `cannot hold ${address}: ${this.#problem}`]];
    const [reason, verb] = this.#isHeld ? ['Held', 'holds'] : ['Standby', 'can take over'];
    return [[SITE_ADDRESS_CONDITION, 'True', reason, `${verb} ${address}`]];
  }

  /** Call it several times per lease, and not concurrently. Never rejects. */
  async update({
    ip,
    neighbors,
    obstacle,
    fitness,
    isOffline,
    isUnknown,
    newerNodes,
  }: AddressSituation): Promise<void> {
    this.#newerNodes = newerNodes ?? [];
    const mustOffer = isUnknown && [...neighbors.values()].some(({ ignoresRequests }) => ignoresRequests);
    this.#offer = mustOffer ? (this.#offer ?? new AddressOffer(this.clock)) : undefined;
    this.#offlineSinceMs = isOffline ? (this.#offlineSinceMs ?? this.clock.monotonic()) : undefined;
    this.#fitness = this.clock.monotonic() - this.#failedMs < UNFIT_MS ? 0 : fitness;
    try {
      if (ip !== this.#ip) await this.#release();
      this.#ip = ip;
      if (ip === undefined) return;
      const problem = obstacle ?? this.holder.findObstacle(ip);
      if (problem) await this.#release();
      this.#problem = problem ?? (await this.#keep(ip, neighbors));
    } catch (error) {
      this.#isHeld = false;
      this.#failedMs = this.clock.monotonic();
      this.#problem = (error as Error).message;
    }
  }

  /** Outdated pods and Services are better than a broken data path or ingress proxy. */
  #isOutrankedBy({ name, fitness, isDetached }: Rival): boolean {
    const nowMs = this.clock.monotonic();
    const isOutdated = nowMs - (this.#offlineSinceMs ?? nowMs) >= OUTDATED_AFTER_MS && !isDetached;
    return fitness > this.#fitness || (fitness === this.#fitness && (isOutdated || this.#newerNodes.includes(name)));
  }

  /** Returns why the address cannot be taken, if so. */
  async #keep(ip: string, neighbors: ReadonlyMap<string, Neighbor>): Promise<string | undefined> {
    this.#isHeld = this.holder.isAssigned(ip);
    const heard = [...neighbors].filter(([, neighbor]) => isHeard(neighbor));
    const rivals = heard.flatMap(([name, { report }]): Rival | [] =>
      // One that does not hear this node cannot give way to it.
      report?.address?.ip === ip
        ? {
            ...report.address,
            name,
            isDetached: report.isDetached,
            goesFirst: name < this.node || report.unheard.includes(this.node),
          }
        : [],
    );
    const nowMs = this.clock.monotonic();
    this.#outrankedMs = rivals.some((rival) => this.#isOutrankedBy(rival)) ? (this.#outrankedMs ?? nowMs) : undefined;
    this.#isYielding = nowMs - (this.#outrankedMs ?? nowMs) >= YIELD_AFTER_MS;
    if (this.#isYielding || (this.#isHeld && rivals.some(({ isHeld, goesFirst }) => isHeld && goesFirst))) {
      await this.#release();
      return undefined;
    }
    if (this.#offer?.isDue) await this.#release();
    if (!this.#isHeld) {
      const isUndecided = heard.some(([, { report }]) => !report);
      if (isUndecided || rivals.some(({ isHeld, goesFirst }) => isHeld || goesFirst)) return undefined;
      if (neighbors.size > 0 && [...neighbors.values()].every(({ state }) => state === 'unreached'))
        return 'no neighbor has answered yet';
      if (await this.holder.isInUse(ip)) {
        this.#offer = undefined;
        return IN_USE;
      }
      if (this.#offer && !this.#offer.expire()) return undefined;
    }
    await this.holder.hold(ip, this.clock.monotonic() + LEASE_MS);
    this.#isHeld = true;
    this.#failedMs = Number.NEGATIVE_INFINITY;
    return undefined;
  }

  async #release(): Promise<void> {
    if (this.#isHeld) await this.holder.release(this.#ip!);
    this.#isHeld = false;
  }
}
