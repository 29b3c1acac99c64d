/**
 * Finds the load balancer addresses that the network does not deliver to this machine, as most clouds do not. Another
 * node that answers the machine's own address, but not a load balancer address, cannot reach the latter.
 */
import type { Clock } from '../../../runtime/process/clock.js';

/** One failure may be a lost packet, or a router that still knows the previous holder. */
const FAILURES_MIN = 2;
const RETEST_MS = 20_000;
const PEERS_MAX = 3;

export interface DeliveryDependencies {
  readonly clock: Pick<Clock, 'monotonic'>;
  /** The addresses of the other nodes. */
  readonly peers: () => readonly string[];
  /** Whether the peer accepts or refuses a connection from that address, or else from the usual one. Never rejects. */
  readonly answers: (peer: string, source?: string) => Promise<boolean>;
  readonly onChange: (undelivered: readonly string[]) => void;
}

interface Test {
  /** Infinite while the test runs, and after it has passed. */
  dueMs: number;
  failures: number;
}

export class DeliveryTests {
  readonly #tests = new Map<string, Test>();
  #reported = '';
  /** Moves on while no peer answers, because others may. */
  #firstPeer = 0;

  constructor(private readonly deps: DeliveryDependencies) {}

  /** Call regularly with the addresses that the machine holds. Resolves when the tests that were due have ended. */
  async update(held: readonly string[]): Promise<void> {
    for (const address of this.#tests.keys()) if (!held.includes(address)) this.#tests.delete(address);
    this.#report();
    const nowMs = this.deps.clock.monotonic();
    for (const address of held) if (!this.#tests.has(address)) this.#tests.set(address, { dueMs: nowMs, failures: 0 });
    const due = [...this.#tests].filter(([, { dueMs }]) => dueMs <= nowMs);
    if (due.length === 0) return;
    for (const [, test] of due) test.dueMs = Number.POSITIVE_INFINITY;
    const peers = await this.#findAnsweringPeers();
    await Promise.all(due.map(([address, test]) => this.#run(address, test, peers)));
    this.#report();
  }

  async #findAnsweringPeers(): Promise<readonly string[]> {
    const all = this.deps.peers();
    if (this.#firstPeer >= all.length) this.#firstPeer = 0;
    const peers = all.slice(this.#firstPeer, this.#firstPeer + PEERS_MAX);
    const answers = await Promise.all(peers.map((peer) => this.deps.answers(peer)));
    if (!answers.includes(true)) this.#firstPeer += PEERS_MAX;
    return peers.filter((_, index) => answers[index]);
  }

  /** Without an answering peer, the last result stays. */
  async #run(address: string, test: Test, peers: readonly string[]): Promise<void> {
    const isDelivered = (await Promise.all(peers.map((peer) => this.deps.answers(peer, address)))).includes(true);
    if (peers.length > 0) test.failures = isDelivered ? 0 : test.failures + 1;
    if (!isDelivered) test.dueMs = this.deps.clock.monotonic() + RETEST_MS;
  }

  #report(): void {
    const undelivered = [...this.#tests].flatMap(([address, { failures }]) =>
      failures >= FAILURES_MIN ? address : [],
    );
    if (undelivered.join() === this.#reported) return;
    this.#reported = undelivered.join();
    this.deps.onChange(undelivered);
  }
}
