/** Tracks one request through priority and fairness. It enters before authorization and leaves with its response. */
import type { AccessAttributes } from '../access/authorizer.js';
import type { ApiResponse } from '../api-request.js';
import { TooManyWaitingError } from '../http-errors.js';
import type { Query } from '../query.js';
import { isLongRunning } from './estimate-seats.js';
import type { Flow } from './classifier.js';
import type { Fairness } from './fairness.js';
import type { RejectionReason } from './flow-counts.js';
import type { SeatRequest } from './waiting-queues.js';

/** The longest that a response to a slow client holds its seats. */
const HELD_MS_MAX = 60_000;

export class FlowTicket implements SeatRequest {
  seats = 0;
  #flow: Flow | undefined;
  #distinguisher = '';
  #decide: ((rejection: 'time-out' | undefined) => void) | undefined;

  constructor(private readonly fairness: Fairness) {}

  get level(): string {
    return this.#flow!.level;
  }

  get flow(): string {
    return `${this.#flow!.schema} ${this.#distinguisher}`;
  }

  /** Resolves when the request may start, or returns undefined if it may start now. Throws TooManyWaitingError. */
  enter(attributes: AccessAttributes, query?: Query): void | Promise<void> {
    if (isLongRunning(attributes)) return;
    const flow = this.fairness.flowOf(attributes);
    if (!flow) return this.fairness.load().then((isLoaded) => (isLoaded ? this.enter(attributes, query) : undefined));
    this.#flow = flow;
    if (flow.isExempt) return void flow.count.dispatched++;
    const { distinguisher } = flow;
    if (distinguisher)
      this.#distinguisher = distinguisher === 'ByUser' ? attributes.user.name : (attributes.namespace ?? '');
    const seats = this.fairness.seatsOf(attributes, flow, query);
    this.seats = seats;
    const answer = this.fairness.seats.enter(this);
    if (answer === 'go') return void flow.count.dispatched++;
    if (answer === 'wait') return this.#wait(flow);
    return this.#reject(flow, this.fairness.mayWait(flow) ? 'queue-full' : 'concurrency-limit');
  }

  onDecided(rejection: 'time-out' | undefined): void {
    this.#decide?.(rejection);
  }

  /**
   * Releases the seats (those of a wide request once it is sent) and adds the classification headers. Exempt requests
   * get no headers, which account for 5% of the cost of a small response.
   */
  release(response: ApiResponse): ApiResponse {
    const flow = this.#flow;
    if (!flow || flow.isExempt) return response;
    const flowHeaders = flow.headers;
    if (this.seats <= 1) {
      if (this.seats === 1) this.fairness.seats.release(this);
      return { ...response, flowHeaders };
    }
    const free = this.#freeOnce();
    if (response.run) return { ...response, flowHeaders, run: (sink) => response.run(sink, free) };
    return { ...response, flowHeaders, onSent: free };
  }

  async #wait(flow: Flow): Promise<void> {
    const rejection = await new Promise((resolve) => (this.#decide = resolve));
    if (rejection) this.#reject(flow, 'time-out');
    flow.count.dispatched++;
  }

  #reject({ count }: Flow, reason: RejectionReason): never {
    this.seats = 0;
    count.refused.set(reason, (count.refused.get(reason) ?? 0) + 1);
    throw new TooManyWaitingError();
  }

  /** Frees the seats one turn later, so that other requests can run between two large lists. */
  #freeOnce(): () => void {
    const { clock, turn } = this.fairness.deps;
    let isFree = false;
    const free = () => {
      if (isFree) return;
      isFree = true;
      timer.cancel();
      turn.afterThisTurn(() => this.fairness.seats.release(this));
    };
    const timer = clock.after(HELD_MS_MAX, free);
    return free;
  }
}
