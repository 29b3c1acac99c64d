/**
 * Chooses the path to one peer. Direct routes on a shared subnet have no overhead, but some clouds and switches drop
 * packets with unknown addresses, and a firewall may allow only outbound connections. Both machines therefore probe
 * every configured path. A reply counts only if the peer also receives replies, so that both choose the same path.
 * Pure.
 */
import type { Transport, TransportState } from './peer-routes.js';

/** Unanswered rounds before the next path is tried. Single packets may be lost, and the peer may still be starting. */
const SILENT_ROUNDS = 3;
/** After this many unanswered rounds, the peer is probably down. */
const PEER_DOWN_ROUNDS = 10;

export interface PeerFacts {
  /** The peer is on one of this machine's subnets. */
  readonly isOnLink: boolean;
  /** Both machines have WireGuard. */
  readonly hasWireguard?: boolean;
  /** The path that the previous agent left in use. */
  readonly previous?: Transport | undefined;
  /** That path went through a hub. */
  readonly isRelayed?: boolean;
}

export class TransportChoice {
  /** The candidate paths, cheapest first. */
  readonly #all: readonly Transport[];
  /** For each configured path, the number of rounds without a reply that counts. */
  readonly #silent = new Map<Transport, number>();
  /** For each configured path, the number of rounds without any reply. */
  readonly #silentRounds = new Map<Transport, number>();
  readonly #replied = new Set<Transport>();
  #responsive: ReadonlySet<Transport> = new Set();
  #transport: Transport;
  /** The number of rounds without a reply on the path that pod traffic takes. */
  #silentInUse = 0;
  #isAnswered = false;

  constructor({ isOnLink, hasWireguard = false, previous, isRelayed = false }: PeerFacts) {
    this.#all = [...(isOnLink ? ['link' as const] : []), 'tunnel', ...(hasWireguard ? ['wireguard' as const] : [])];
    const start = Math.max(0, previous === undefined ? 0 : this.#all.indexOf(previous));
    this.#transport = this.#all[start]!;
    if (isRelayed) this.#silentInUse = PEER_DOWN_ROUNDS;
    // The cheaper paths were unresponsive when this path was chosen.
    this.#all
      .slice(0, start + 1)
      .forEach((transport, i) => void this.#silent.set(transport, i < start ? SILENT_ROUNDS : 0));
  }

  get state(): TransportState {
    return { transport: this.#transport, setUp: new Set(this.#silent.keys()), isLost: this.#isLost };
  }

  /** Whether to probe. With a single candidate path, there is nothing to decide. */
  get needsProbing(): boolean {
    return this.#all.length > 1;
  }

  /** Whether the path in use replied to its last probe. */
  get isAnswered(): boolean {
    return this.#isAnswered;
  }

  /** Whether the peer's pods may still be unreachable, so that the next round should come soon. */
  get isOpen(): boolean {
    return this.needsProbing && !this.#isAnswered && this.#silentInUse < PEER_DOWN_ROUNDS;
  }

  /** Records a reply. `receivesNoReplies` means that the peer receives no replies from this machine. */
  recordReply(transport: Transport, receivesNoReplies = false): void {
    this.#silentRounds.delete(transport);
    if (!receivesNoReplies) this.#replied.add(transport);
  }

  /** Whether this machine receives no replies on the path. Sent to the peer in each reply. */
  receivesNoReplies(transport: Transport): boolean {
    return (this.#silentRounds.get(transport) ?? 0) > SILENT_ROUNDS;
  }

  /** Call after each round of probes. Paths that it skipped keep their last result. Returns whether `state` changed. */
  endRound(skipped: readonly Transport[] = []): boolean {
    const responsive = new Set([...this.#replied, ...skipped.filter((transport) => this.#responsive.has(transport))]);
    this.#responsive = responsive;
    this.#replied.clear();
    if (!this.needsProbing) return false;
    const before = this.#text;
    for (const [transport, rounds] of this.#silent) {
      if (skipped.includes(transport)) continue;
      this.#silent.set(transport, responsive.has(transport) ? 0 : rounds + 1);
      this.#silentRounds.set(transport, (this.#silentRounds.get(transport) ?? 0) + 1);
    }
    this.#choose(responsive);
    this.#isAnswered = responsive.has(this.#transport);
    this.#silentInUse = this.#isAnswered ? 0 : this.#silentInUse + 1;
    return before !== this.#text;
  }

  /**
   * Picks the cheapest responsive path once all cheaper ones have been silent for several rounds. If all configured
   * paths are silent, configures the next one.
   */
  #choose(responsive: ReadonlySet<Transport>): void {
    for (const transport of this.#all) {
      const rounds = this.#silent.get(transport);
      if (rounds === undefined) return void this.#silent.set(transport, 0);
      if (responsive.has(transport)) {
        this.#transport = transport;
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
    return this.#all.includes('wireguard') && this.#silentInUse >= PEER_DOWN_ROUNDS;
  }

  get #text(): string {
    return [this.#transport, this.#isLost, ...this.#silent.keys()].join(' ');
  }
}
