/** Probes this machine's gateway. A machine whose gateway is down must not get the API's virtual IP. */
import { request } from 'node:https';
import type { Clock } from '../../runtime/process/clock.js';

const PROBE_INTERVAL_MS = 500;
const PROBE_TIMEOUT_MS = 1_000;

export class ApiProbe {
  #isAlive = false;

  constructor(
    private readonly host: string,
    private readonly port: number,
    private readonly clock: Clock,
  ) {
    this.#probe();
  }

  get isAlive(): boolean {
    return this.#isAlive;
  }

  /**
   * Checks liveness, not readiness: without a store all gateways are unready, yet some still serve reads. The
   * certificate is not verified, because the probe sends nothing secret.
   */
  #probe(): void {
    const { host, port, clock } = this;
    const outgoing = request({ host, port, path: '/livez', rejectUnauthorized: false, agent: false }, (response) => {
      this.#isAlive = true;
      response.resume();
    });
    const timer = clock.after(PROBE_TIMEOUT_MS, () => outgoing.destroy(new Error('request timed out')));
    outgoing.on('error', () => {
      this.#isAlive = false;
    });
    outgoing.on('close', () => {
      timer.cancel();
      clock.after(PROBE_INTERVAL_MS, () => this.#probe());
    });
    outgoing.end();
  }
}
