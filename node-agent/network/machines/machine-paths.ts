/**
 * Maintains the paths to other machines' pods, for one address family. A previous agent's routes stay in use until this
 * agent finds better ones.
 */
import type { Clock, Timer } from '../../../runtime/process/clock.js';
import type { Logger } from '../../../runtime/process/logger.js';
import { containsIp, type IpRange, ipRangeText, parseIp } from '../../../schemas/go/ip-address.js';
import { KernelPaths } from './kernel-paths.js';
import {
  linkEnd,
  metricOf,
  type Peer,
  tunnelDevice,
  tunnelEnd,
  type Way,
  waysIn,
  wireguardDevice,
} from './peer-lines.js';
import { hopsTo, sealedPeers } from './sealed-peers.js';
import type { Tunnel } from './tunnel.js';
import { WayChoice } from './way-choice.js';
import { WayQuestions } from './way-questions.js';
import type { Wireguard } from './wireguard.js';

const SOON_MS = 2_000;
/**
 * The probe interval when all paths are settled. Also bounds how long a route stays missing after an external removal.
 */
const CALM_MS = 20_000;

export interface MachinePathsOptions {
  /** This machine's pod range. */
  readonly range: IpRange;
  /** The subnets that the machine is attached to. */
  readonly networks: readonly IpRange[];
  readonly mtuBytes: number;
  readonly tunnel: Tunnel;
  /** Undefined if the machine has no WireGuard. */
  readonly wireguard?: Wireguard | undefined;
  /** Seven hexadecimal digits that identify the cluster. */
  readonly mark: string;
  readonly clock: Clock;
  readonly logger: Logger;
}

interface Known {
  readonly peer: Peer;
  readonly choice: WayChoice;
}

export class MachinePaths {
  /** Peers by link endpoint and by tunnel endpoint address. */
  readonly #known = new Map<string, Known>();
  readonly #questions = new Map<Way, WayQuestions>();
  /** Destination → the path that the previous agent chose. */
  #left: ReadonlyMap<string, Way> = new Map();
  /** Destination → the key of the WireGuard peer that the previous agent routed it through. */
  #leaders: ReadonlyMap<string, string> = new Map();
  #peers: readonly Known[] = [];
  /** A hub relays traffic between other machines, so it never routes through a relay itself. */
  #isHub = false;
  #timer: Timer | undefined;
  #working: Promise<void> = Promise.resolve();
  /** The queued work. Undefined while nothing is queued. */
  #waiting: { isPut: boolean } | undefined;
  #isStopped = false;

  private constructor(
    private readonly options: MachinePathsOptions,
    private readonly kernel: KernelPaths,
  ) {}

  static async open(options: MachinePathsOptions): Promise<MachinePaths> {
    const { mark, wireguard } = options;
    const own = { device: tunnelDevice(mark), wireguard: wireguardDevice(mark), metric: metricOf(mark) };
    const kernel = new KernelPaths({ ...options, own });
    const paths = new MachinePaths(options, kernel);
    paths.#left = waysIn(await kernel.routes(), own);
    paths.#leaders = (await wireguard?.previousPeers()) ?? new Map();
    return paths;
  }

  /** `peers` must list all other machines. */
  set(peers: readonly Peer[], isHub = false): void {
    this.#isHub = isHub;
    const before = new Map(this.#peers.map((known) => [keyOf(known.peer), known]));
    this.#peers = peers.map((peer) => before.get(keyOf(peer)) ?? { peer, choice: this.#choiceFor(peer) });
    this.#known.clear();
    for (const known of this.#peers)
      for (const end of [linkEnd, tunnelEnd]) this.#known.set(end(known.peer.range), known);
    this.#work(true);
    this.#nextRound(SOON_MS);
  }

  /** Leaves the routes and interfaces in place. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#timer?.cancel();
    await this.#working;
    for (const questions of this.#questions.values()) questions.close();
  }

  #choiceFor({ range, next, key }: Peer): WayChoice {
    const ip = next === undefined ? undefined : parseIp(next);
    const [previous, leader] = [this.#left.get(ipRangeText(range)), this.#leaders.get(ipRangeText(range))];
    return new WayChoice({
      isOnLink: ip !== undefined && this.options.networks.some((network) => containsIp(network, ip)),
      isSealable: key !== undefined,
      previous,
      isByHub: previous === 'wireguard' && leader !== undefined && leader !== key,
    });
  }

  /**
   * Queues a probe of all peers, preceded by a route update if `isPut` is set. Calls made while the work is queued are
   * coalesced, since a thousand nodes may join at once.
   */
  #work(isPut: boolean): void {
    if (this.#waiting) {
      this.#waiting.isPut ||= isPut;
      return;
    }
    const next = { isPut };
    this.#waiting = next;
    const work = async () => {
      this.#waiting = undefined;
      if (this.#isStopped) return;
      await this.#seal().catch(this.#warn);
      if (next.isPut) await this.#put().catch(this.#warn);
      this.#sendProbes();
    };
    this.#working = this.#working.then(work).catch(this.#warn);
  }

  readonly #warn = (error: Error): void =>
    this.options.logger.warn(
      { error: error.message },
      'failed to update routes; pods on other nodes may be unreachable',
    );

  async #put(): Promise<void> {
    const { range } = this.options;
    const tunnelled = this.#peers.filter(({ choice }) => choice.ways.setUp.has('tunnel'));
    if (tunnelled.length > 0) {
      await this.kernel.putTunnel(tunnelled.map(({ peer }) => peer)).catch(this.#warn);
      await this.#listen('tunnel', tunnelEnd(range)).catch(this.#warn);
    }
    await this.kernel.putRoutes(this.#peers, hopsTo(this.#peers, this.#isHub)).catch(this.#warn);
    await this.#listen('link', linkEnd(range));
  }

  /** Configures WireGuard for the peers that no other path reaches, and for the peers relayed through them. */
  async #seal(): Promise<void> {
    const { wireguard, range } = this.options;
    if (!wireguard) return;
    const peers = sealedPeers(this.#peers, hopsTo(this.#peers, this.#isHub));
    const reached = await wireguard.setPeers(range.family, peers);
    if (peers.size > 0) await this.kernel.putWireguard();
    for (const { peer, choice } of this.#peers) if (reached.has(peer.key ?? '')) choice.recordReply('wireguard');
  }

  async #listen(transport: Way, address: string): Promise<void> {
    if (this.#questions.has(transport)) return;
    const isPeer = (from: string) => this.#known.has(from);
    const onAnswer = (from: string, isDeaf: boolean) => this.#known.get(from)?.choice.recordReply(transport, isDeaf);
    const receivesNoReplies = (from: string) => this.#known.get(from)?.choice.receivesNoReplies(transport) ?? false;
    const { mtuBytes } = this.options;
    this.#questions.set(transport, await WayQuestions.open({ address, mtuBytes, isPeer, onAnswer, receivesNoReplies }));
  }

  #nextRound(afterMs: number): void {
    this.#timer?.cancel();
    if (!this.#isStopped) this.#timer = this.options.clock.after(afterMs, () => this.#round());
  }

  /**
   * Evaluates the previous round of probes, whose replies have either arrived or are lost, and starts the next round.
   */
  #round(): void {
    const changed = this.#peers.filter(({ choice }) => choice.endRound());
    for (const { peer, choice } of changed) {
      const { way, isLost } = choice.ways;
      const pods = ipRangeText(peer.range);
      this.options.logger.info(
        { pods, machine: peer.machine, way, isLost },
        'changed the route to the pods of another node',
      );
    }
    const isOpen = this.#peers.some(({ choice }) => choice.isOpen);
    this.#work(changed.length > 0 || !isOpen);
    this.#nextRound(isOpen ? SOON_MS : CALM_MS);
  }

  #sendProbes(): void {
    for (const { peer, choice } of this.#peers) {
      if (!choice.needsProbing) continue;
      const { setUp } = choice.ways;
      if (setUp.has('link')) this.#questions.get('link')?.probe(linkEnd(peer.range));
      if (setUp.has('tunnel')) this.#questions.get('tunnel')?.probe(tunnelEnd(peer.range));
    }
  }
}

const keyOf = ({ range, machine, next, key, isHub }: Peer): string =>
  [ipRangeText(range), machine, next, key, isHub].join(' ');
