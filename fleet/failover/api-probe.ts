/** Probes this machine's gateway. A machine whose gateway is down must not get the API's virtual IP. */
import { readFile } from 'node:fs/promises';
import { request } from 'node:https';
import type { Clock } from '../../runtime/process/clock.js';

const PROBE_INTERVAL_MS = 500;
/** New connections wait while a gateway drains, so its end should be noticed soon. */
const DRAINING_INTERVAL_MS = 50;
const PROBE_TIMEOUT_MS = 1_000;

/** Whether a process holds a TCP connection at this local address. `table` is the content of /proc/net/tcp. Pure. */
export function hasOpenConnection(table: string, address: string, port: number): boolean {
  const host = Buffer.from(address.split('.').map(Number).toReversed()).toString('hex');
  const local = `${host}:${port.toString(16).padStart(4, '0')}`.toUpperCase();
  // The states are ESTABLISHED and CLOSE_WAIT.
  return new RegExp(`^ *\\d+: ${local} \\S+ 0[18] `, 'm').test(table);
}

export class ApiProbe {
  #isAlive = false;
  #isDraining = false;

  constructor(
    private readonly virtualIp: string,
    private readonly port: number,
    private readonly clock: Clock,
  ) {
    this.#probe();
  }

  get isAlive(): boolean {
    return this.#isAlive;
  }

  /** Whether the gateway has stopped listening, but still serves connections to the virtual IP. */
  get isDraining(): boolean {
    return this.#isDraining;
  }

  /**
   * Checks liveness, not readiness: without a store all gateways are unready, yet some still serve reads. The
   * certificate is not verified, because the probe sends nothing secret.
   */
  #probe(): void {
    const { port, clock } = this;
    const options = { host: '127.0.0.1', port, path: '/livez', rejectUnauthorized: false, agent: false };
    let [isAlive, isRefused] = [false, false];
    const outgoing = request(options, (response) => {
      isAlive = true;
      response.resume();
    });
    const timer = clock.after(PROBE_TIMEOUT_MS, () => outgoing.destroy(new Error('request timed out')));
    outgoing.on('error', ({ code }: NodeJS.ErrnoException) => {
      isRefused = code === 'ECONNREFUSED' || code === 'ECONNRESET';
    });
    outgoing.on('close', () => {
      timer.cancel();
      void this.#record(isAlive, isRefused);
    });
    outgoing.end();
  }

  async #record(isAlive: boolean, isRefused: boolean): Promise<void> {
    const table = isRefused ? await readFile('/proc/net/tcp', 'utf8').catch(() => '') : '';
    this.#isDraining = hasOpenConnection(table, this.virtualIp, this.port);
    this.#isAlive = isAlive;
    this.clock.after(this.#isDraining ? DRAINING_INTERVAL_MS : PROBE_INTERVAL_MS, () => this.#probe());
  }
}
