/**
 * Aborts the connections that wait for a removed endpoint whose machine is gone. Between a machine's death and the
 * removal, HAProxy puts requests on idle connections to it, where they would wait for the server timeout. After an
 * abort, it repeats an idempotent request on another endpoint, and fails any other.
 *
 * HAProxy cannot do this itself: `shutdown sessions` also closes the clients' connections, working ones included, and
 * version 2.6 refuses `tcp-ut` for a server that is added at run time.
 */
import { type Clock, sleep } from '../../../runtime/process/clock.js';
import type { Logger } from '../../../runtime/process/logger.js';
import type { TcpConnection, TcpSockets } from './tcp-sockets.js';

/** By then, the kernel has retransmitted the last request that was sent before the removal. */
const RETRANSMITTED_MS = 600;
/** An endpoint is silent if it answers none of these. With a fifth of them lost, one in 400,000 is misjudged. */
const PROBES = 8;
const PROBE_INTERVAL_MS = 75;
/** How long the last probe waits for its answer. */
const PROBE_DEADLINE_MS = 400;
/** Bounds the sockets of one pass. A node runs about 110 pods. */
const ENDPOINTS_MAX = 256;
/** Bounds the work of one pass. Further connections wait for the server timeout. */
const ABORTS_MAX = 10_000;

export class StalledConnections {
  /** The endpoints for the next pass. */
  #removed = new Set<string>();
  #isWorking = false;
  #isStopped = false;
  #failure: string | undefined;

  constructor(
    private readonly sockets: TcpSockets,
    private readonly clock: Clock,
    private readonly logger: Logger,
  ) {}

  /** Call once HAProxy sends these endpoints no new requests. Returns at once. */
  release(endpoints: readonly string[]): void {
    for (const endpoint of endpoints) this.#removed.add(endpoint);
    if (!this.#isWorking) void this.#work();
  }

  stop(): void {
    this.#isStopped = true;
  }

  async #work(): Promise<void> {
    this.#isWorking = true;
    while (this.#removed.size > 0) {
      const endpoints = this.#removed;
      this.#removed = new Set();
      await sleep(this.clock, RETRANSMITTED_MS);
      if (!this.#isStopped) await this.#abortStalled(endpoints).catch((error: Error) => this.#warn(error));
    }
    this.#isWorking = false;
  }

  async #abortStalled(endpoints: ReadonlySet<string>): Promise<void> {
    const suspects = new Set((await this.#stalledAt(endpoints)).map(({ endpoint }) => endpoint));
    const probed = [...suspects].slice(0, ENDPOINTS_MAX);
    const answers = await Promise.all(probed.map((endpoint) => this.#answers(endpoint)));
    const silent = new Set(probed.filter((_, index) => !answers[index]));
    if (silent.size === 0) return;
    const stalled = (await this.#stalledAt(silent)).slice(0, ABORTS_MAX);
    if (stalled.length === 0) return;
    await this.sockets.abort(stalled);
    this.logger.info(
      { endpoints: [...silent], connections: stalled.length },
      'aborted stalled connections to endpoints that do not answer',
    );
  }

  async #stalledAt(endpoints: ReadonlySet<string>): Promise<TcpConnection[]> {
    return (await this.sockets.listStalled()).filter(({ endpoint }) => endpoints.has(endpoint));
  }

  /** Each probe is a connection of its own, because the kernel repeats a lost SYN only after a second. */
  async #answers(endpoint: string): Promise<boolean> {
    const ended = new AbortController();
    let hasAnswered = false;
    const probe = async (): Promise<void> => {
      if (await this.sockets.answers(endpoint, ended.signal)) hasAnswered = true;
    };
    for (let sent = 1; sent <= PROBES && !hasAnswered; sent++) {
      void probe();
      await sleep(this.clock, sent < PROBES ? PROBE_INTERVAL_MS : PROBE_DEADLINE_MS);
    }
    ended.abort();
    return hasAnswered;
  }

  #warn({ message }: Error): void {
    if (message !== this.#failure)
      this.logger.warn({ error: message }, 'failed to abort stalled connections; their requests will time out');
    this.#failure = message;
  }
}
