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
  readonly isBeside: boolean;
  /** Both machines have WireGuard. */
  readonly isSealable?: boolean;
  /** The path that the previous agent left in use. */
  readonly left?: Way | undefined;
  /** That path went through a hub. */
  readonly isByHub?: boolean;
}

export class WayChoice {
  /** The candidate paths, cheapest first. */
  readonly #all: readonly Way[];
  /** For each configured path, the number of rounds without a reply that counts. */
  readonly #silent = new Map<Way, number>();
  /** For each configured path, the number of rounds without any reply. */
  readonly #deaf = new Map<Way, number>();
  readonly #heard = new Set<Way>();
  #way: Way;
  /** The number of rounds without a reply on the path that pod traffic takes. */
  #silentWay = 0;
  #isAnswered = false;

  constructor({ isBeside, isSealable = false, left, isByHub = false }: WayFacts) {
    this.#all = [...(isBeside ? ['link' as const] : []), 'tunnel', ...(isSealable ? ['wireguard' as const] : [])];
    const start = Math.max(0, left === undefined ? 0 : this.#all.indexOf(left));
    this.#way = this.#all[start]!;
    if (isByHub) this.#silentWay = HOPELESS_ROUNDS;
    // The cheaper paths were unresponsive when this path was chosen.
    this.#all.slice(0, start + 1).forEach((way, i) => void this.#silent.set(way, i < start ? SILENT_ROUNDS : 0));
  }

  get ways(): Ways {
    return { way: this.#way, setUp: new Set(this.#silent.keys()), isLost: this.#isLost };
  }

  /** Whether to probe. With a single candidate path, there is nothing to decide. */
  get isAsked(): boolean {
    return this.#all.length > 1;
  }

  /** Whether the peer's pods may still be unreachable, so that the next round should come soon. */
  get isOpen(): boolean {
    return this.isAsked && !this.#isAnswered && this.#silentWay < HOPELESS_ROUNDS;
  }

  /** Records a reply. `isDeaf` means that the peer receives no replies from this machine. */
  hear(way: Way, isDeaf = false): void {
    this.#deaf.delete(way);
    if (!isDeaf) this.#heard.add(way);
  }

  /** Whether this machine receives no replies on the path. Sent to the peer in each reply. */
  isDeaf(way: Way): boolean {
    return (this.#deaf.get(way) ?? 0) > SILENT_ROUNDS;
  }

  /** Call after each round of probes. Returns whether `ways` changed. */
  endRound(): boolean {
    const heard = new Set(this.#heard);
    this.#heard.clear();
    if (!this.isAsked) return false;
    const before = this.#text;
    for (const [way, rounds] of this.#silent) {
      this.#silent.set(way, heard.has(way) ? 0 : rounds + 1);
      this.#deaf.set(way, (this.#deaf.get(way) ?? 0) + 1);
    }
    this.#choose(heard);
    this.#isAnswered = heard.has(this.#way);
    this.#silentWay = this.#isAnswered ? 0 : this.#silentWay + 1;
    return before !== this.#text;
  }

  /**
   * Picks the cheapest responsive path once all cheaper ones have been silent for several rounds. If all configured
   * paths are silent, configures the next one.
   */
  #choose(heard: ReadonlySet<Way>): void {
    for (const way of this.#all) {
      const rounds = this.#silent.get(way);
      if (rounds === undefined) return void this.#silent.set(way, 0);
      if (heard.has(way)) {
        this.#way = way;
        // Stop using WireGuard, which would otherwise keep sending keepalives.
        if (way !== 'wireguard') this.#silent.delete('wireguard');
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
