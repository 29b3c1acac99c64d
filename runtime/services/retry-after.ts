import type { Clock } from '../process/clock.js';
import type { HttpsResponse } from './https-call.js';

/** A wrong header must not hold back alerts or logs for long. */
const PAUSE_MAX_MS = 60_000;

/** Honours one server's `Retry-After`, for a caller that retries by itself. */
export class RetryAfter<Response extends Pick<HttpsResponse, 'status' | 'headers'>> {
  #refusal: { readonly response: Response; readonly untilMs: number } | undefined;

  constructor(private readonly clock: Pick<Clock, 'now' | 'monotonic'>) {}

  /** During a pause, returns the response that asked for it, and sends nothing. */
  async call(send: () => Promise<Response>): Promise<Response> {
    if (this.#refusal && this.clock.monotonic() < this.#refusal.untilMs) return this.#refusal.response;
    this.#refusal = undefined;
    const response = await send();
    const header = [429, 503].includes(response.status) && response.headers?.['retry-after'];
    if (!header) return response;
    const pauseMs = /^\d+$/.test(header) ? Number(header) * 1000 : Date.parse(header) - this.clock.now();
    if (pauseMs > 0) this.#refusal = { response, untilMs: this.clock.monotonic() + Math.min(pauseMs, PAUSE_MAX_MS) };
    return response;
  }
}
