/**
 * Chooses the path to one peer. Direct routes on a shared subnet have no overhead, but some clouds and switches drop
 * packets with unknown addresses, and a firewall may allow only outbound connections. Both machines therefore probe
 * every configured path. A reply counts only if the peer also receives replies, so that both choose the same path.
 * Pure.
 */
import type { Way, Ways } from './peer-lines.js';

/** Unanswered rounds before the next path is tried. Single packets may be lost, and the peer may still be starting. */
const SILENT_ROUNDS = 3;
/** After this many unanswered rounds, the peer is probably down. */
const HOPELESS_ROUNDS = 10;

export interface WayFacts {
  /** The peer is on one of this machine's subnets. */
  readonly isOnLink: boolean;
  /** Both machines have WireGuard. */
  readonly isSealable?: boolean;
  /** The path that the previous agent left in use. */
  readonly previous?: Way | undefined;
  /** That path went through a hub. */
  readonly isByHub?: boolean;
}

export class WayChoice {
  /** The candidate paths, cheapest first. */
  readonly #all: readonly Way[];
  /** For each configured path, the number of rounds without a reply that counts. */
  readonly #silent = new Map<Way, number>();
  /** For each configured path, the number of rounds without any reply. */
  readonly #silentRounds = new Map<Way, number>();
  readonly #replied = new Set<Way>();
  #way: Way;
  /** The number of rounds without a reply on the path that pod traffic takes. */
  #silentWay = 0;
  #isAnswered = false;

  constructor({ isOnLink, isSealable = false, previous, isByHub = false }: WayFacts) {
    this.#all = [...(isOnLink ? ['link' as const] : []), 'tunnel', ...(isSealable ? ['wireguard' as const] : [])];
    const start = Math.max(0, previous === undefined ? 0 : this.#all.indexOf(previous));
    this.#way = this.#all[start]!;
    if (isByHub) this.#silentWay = HOPELESS_ROUNDS;
    // The cheaper paths were unresponsive when this path was chosen.
    this.#all
      .slice(0, start + 1)
      .forEach((transport, i) => void this.#silent.set(transport, i < start ? SILENT_ROUNDS : 0));
  }

  get ways(): Ways {
    return { way: this.#way, setUp: new Set(this.#silent.keys()), isLost: this.#isLost };
  }

  /** Whether to probe. With a single candidate path, there is nothing to decide. */
  get needsProbing(): boolean {
    return this.#all.length > 1;
  }

  /** Whether the peer's pods may still be unreachable, so that the next round should come soon. */
  get isOpen(): boolean {
    return this.needsProbing && !this.#isAnswered && this.#silentWay < HOPELESS_ROUNDS;
  }

  /** Records a reply. `receivesNoReplies` means that the peer receives no replies from this machine. */
  recordReply(transport: Way, receivesNoReplies = false): void {
    this.#silentRounds.delete(transport);
    if (!receivesNoReplies) this.#replied.add(transport);
  }

  /** Whether this machine receives no replies on the path. Sent to the peer in each reply. */
  receivesNoReplies(transport: Way): boolean {
    return (this.#silentRounds.get(transport) ?? 0) > SILENT_ROUNDS;
  }

  /** Call after each round of probes. Returns whether `ways` changed. */
  endRound(): boolean {
    const responsive = new Set(this.#replied);
    this.#replied.clear();
    if (!this.needsProbing) return false;
    const before = this.#text;
    for (const [transport, rounds] of this.#silent) {
      this.#silent.set(transport, responsive.has(transport) ? 0 : rounds + 1);
      this.#silentRounds.set(transport, (this.#silentRounds.get(transport) ?? 0) + 1);
    }
    this.#choose(responsive);
    this.#isAnswered = responsive.has(this.#way);
    this.#silentWay = this.#isAnswered ? 0 : this.#silentWay + 1;
    return before !== this.#text;
  }

  /**
   * Picks the cheapest responsive path once all cheaper ones have been silent for several rounds. If all configured
   * paths are silent, configures the next one.
   */
  #choose(responsive: ReadonlySet<Way>): void {
    for (const transport of this.#all) {
      const rounds = this.#silent.get(transport);
      if (rounds === undefined) return void this.#silent.set(transport, 0);
      if (responsive.has(transport)) {
        this.#way = transport;
        // Stop using WireGuard, which would otherwise keep sending keepalives.
        if (transport !== 'wireguard') this.#silent.delete('wireguard');
        return;
      }
      if (rounds < SILENT_ROUNDS) return;
    }
  }

  /**
   * Whether no path works, so that a relay should be tried. Without WireGuard, it is just as likely that only the
   * probes are dropped.
   */
  get #isLost(): boolean {
    return this.#all.includes('wireguard') && this.#silentWay >= HOPELESS_ROUNDS;
  }

  get #text(): string {
    return [this.#way, this.#isLost, ...this.#silent.keys()].join(' ');
  }
}
