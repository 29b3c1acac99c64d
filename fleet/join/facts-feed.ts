/** Serves the cluster's facts as a long poll, so that workers learn of a change at once without polling often. */
import { hash } from 'node:crypto';
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Clock } from '../../runtime/process/clock.js';
import type { FleetFacts } from './join-messages.js';

/** Shorter than the idle timeouts of common NAT routers. */
export const FACTS_WAIT_MS = 25_000;
/** Requests beyond this limit are answered immediately, and their clients fall back to polling. */
export const FACTS_WAITERS_MAX = 2_000;

export const tagOf = (facts: FleetFacts): string => `"${hash('sha256', JSON.stringify(facts), 'base64url')}"`;

export class FactsFeed {
  /** Maps the resolver of each waiting request to its client's ETag. */
  readonly #waiting = new Map<() => void, string>();

  constructor(
    private readonly facts: () => FleetFacts,
    private readonly clock: Clock,
  ) {}

  /** Resolves immediately unless the client has the current facts. Otherwise waits for a change or the timeout. */
  async waitForChange({ headers }: IncomingMessage, response: ServerResponse): Promise<void> {
    const tag = headers['if-none-match'];
    if (tag === undefined || this.#waiting.size >= FACTS_WAITERS_MAX || tag !== tagOf(this.facts())) return;
    const { promise, resolve } = Promise.withResolvers<void>();
    const timer = this.clock.after(FACTS_WAIT_MS, resolve);
    response.once('close', resolve);
    this.#waiting.set(resolve, tag);
    await promise;
    this.#waiting.delete(resolve);
    timer.cancel();
  }

  /** Answers the waiting requests if the facts have changed. */
  notify(): void {
    const current = tagOf(this.facts());
    for (const [answer, tag] of this.#waiting) if (tag !== current) answer();
  }
}
