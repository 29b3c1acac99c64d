/** Probes this machine's gateway. A machine whose gateway is down must not get the API's virtual IP. */
import { readFile } from 'node:fs/promises';
import { finished } from 'node:stream/promises';
import { ApiConnections } from '../../client/transport/api-connections.js';
import type { Clock } from '../../runtime/process/clock.js';

const PROBE_INTERVAL_MS = 500;
/** New connections wait while a gateway drains, so its end should be noticed soon. */
const DRAINING_INTERVAL_MS = 50;
/** After this time the gateway counts as silent. A later response still shows that it is only busy. */
const SLOW_MS = 1_000;
const PROBE_TIMEOUT_MS = 10_000;
/** A new connection about once a minute detects a gateway that can no longer accept any. */
const PROBES_PER_CONNECTION = 120;

/** Whether a process holds a TCP connection at this local address. `table` is the content of /proc/net/tcp. Pure. */
export function hasOpenConnection(table: string, address: string, port: number): boolean {
  const host = Buffer.from(address.split('.').map(Number).toReversed()).toString('hex');
  const local = `${host}:${port.toString(16).padStart(4, '0')}`.toUpperCase();
  // The states are ESTABLISHED and CLOSE_WAIT.
  return new RegExp(`^ *\\d+: ${local} \\S+ 0[18] `, 'm').test(table);
}

/** `slow`: a probe is still waiting. `down`: the gateway does not accept connections. */
type GatewayState = 'alive' | 'slow' | 'down';

export class ApiProbe {
  /** A busy gateway serves an open connection long before a new one, which waits in its queue. */
  readonly #connections = new ApiConnections();
  #state: GatewayState = 'down';
  #hasConnections = false;
  #probes = 0;
  #records = 0;

  constructor(
    private readonly virtualIp: string,
    private readonly port: number,
    private readonly clock: Clock,
  ) {
    void this.#probe();
  }

  get isAlive(): boolean {
    return this.#state === 'alive';
  }

  /**
   * Whether the gateway is shutting down, and still serves connections to the virtual IP. A slow gateway may be hung
   * instead, so it counts only on a leaving node, whose supervisor stops it within a deadline.
   */
  isDraining(isLeaving: boolean): boolean {
    return this.#hasConnections && (this.#state === 'down' || isLeaving);
  }

  /**
   * Checks liveness, not readiness: without a store all gateways are unready, yet some still serve reads. The
   * certificate is not verified, because the probe sends nothing secret.
   */
  async #probe(): Promise<void> {
    const { port, clock } = this;
    const headers = ++this.#probes % PROBES_PER_CONNECTION === 0 ? { connection: 'close' } : {};
    const timeout = new AbortController();
    const timers = [
      clock.after(SLOW_MS, () => void this.#record('slow')),
      clock.after(PROBE_TIMEOUT_MS, () => timeout.abort()),
    ];
    let state: GatewayState = 'down';
    try {
      const response = await this.#connections.send(
        { url: `https://127.0.0.1:${port}`, tls: { rejectUnauthorized: false } },
        { method: 'GET', target: '/livez', headers, signal: timeout.signal, silenceMs: 0 },
      );
      state = 'alive';
      await finished(response.resume());
    } catch {
      if (timeout.signal.aborted) state = 'slow';
    }
    for (const timer of timers) timer.cancel();
    await this.#record(state);
    clock.after(this.isDraining(false) ? DRAINING_INTERVAL_MS : PROBE_INTERVAL_MS, () => void this.#probe());
  }

  async #record(state: GatewayState): Promise<void> {
    const number = ++this.#records;
    const table = state === 'alive' ? '' : await readFile('/proc/net/tcp', 'utf8').catch(() => '');
    if (number !== this.#records) return; // The response arrived meanwhile.
    this.#hasConnections = hasOpenConnection(table, this.virtualIp, this.port);
    this.#state = state;
  }
}
