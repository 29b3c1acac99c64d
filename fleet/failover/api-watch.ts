/** Probes this machine's gateway. A machine whose gateway is down must not get the API's virtual IP. */
import { request } from 'node:https';
import type { Clock } from '../../runtime/process/clock.js';

const ASK_EVERY_MS = 500;
const ANSWER_MAX_MS = 1_000;

export class ApiWatch {
  #isThere = false;

  constructor(
    private readonly host: string,
    private readonly port: number,
    private readonly clock: Clock,
  ) {
    this.#ask();
  }

  get isThere(): boolean {
    return this.#isThere;
  }

  /**
   * Checks liveness, not readiness: without a store all gateways are unready, yet some still serve reads. The
   * certificate is not verified, because the probe sends nothing secret.
   */
  #ask(): void {
    const { host, port, clock } = this;
    const asked = request({ host, port, path: '/livez', rejectUnauthorized: false, agent: false }, (response) => {
      this.#isThere = true;
      response.resume();
    });
    const timer = clock.after(ANSWER_MAX_MS, () => asked.destroy(new Error('request timed out')));
    asked.on('error', () => {
      this.#isThere = false;
    });
    asked.on('close', () => {
      timer.cancel();
      clock.after(ASK_EVERY_MS, () => this.#ask());
    });
    asked.end();
  }
}
