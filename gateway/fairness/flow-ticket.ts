/** Tracks one request through priority and fairness. It enters before authorization and leaves with its response. */
import type { AccessAttributes } from '../access/authorizer.js';
import type { ApiResponse } from '../api-request.js';
import { TooManyWaitingError } from '../http-errors.js';
import type { Query } from '../query.js';
import { isLongRunning } from './estimate-seats.js';
import { queueNameOf } from './exempt-writes.js';
import type { Flow } from './classifier.js';
import type { Fairness } from './fairness.js';
import type { RejectionReason } from './flow-counts.js';
import { teamOf } from './team-pacing.js';
import type { SeatRequest } from './waiting-queues.js';

/** The longest that a response to a slow client holds its seats. */
const HELD_MS_MAX = 60_000;
/** One instance for all rejections, because a stack trace costs more than the rest of a rejection. */
const rejectionError = new TooManyWaitingError();

export class FlowTicket implements SeatRequest {
  seats = 0;
  #flow: Flow | undefined;
  #distinguisher = '';
  /** Set while an exempt write waits or is in progress. */
  #exemptQueue: string | undefined;
  #decide: ((rejection: 'time-out' | undefined) => void) | undefined;

  constructor(
    private readonly fairness: Fairness,
    readonly bodyBytes: number,
  ) {}

  get level(): string {
    return this.#flow!.level;
  }

  get flow(): string {
    return `${this.#flow!.schema} ${this.#distinguisher}`;
  }

  /** Resolves when the request may start, or returns undefined if it may start now. Throws TooManyWaitingError. */
  enter(attributes: AccessAttributes, query?: Query, hasWaited = false): void | Promise<void> {
    if (isLongRunning(attributes)) return;
    const flow = this.fairness.flowOf(attributes);
    if (!flow)
      return this.fairness.load().then((isLoaded) => (isLoaded ? this.enter(attributes, query, hasWaited) : undefined));
    this.#flow = flow;
    const pace = hasWaited
      ? 'go'
      : this.fairness.pacing.enter(flow.isExempt ? undefined : teamOf(attributes.user.name), this);
    if (pace === 'refuse') return this.#reject(flow, 'queue-full');
    // It is classified again, because its priority level may be gone by then.
    if (pace === 'wait') return this.#decision(flow).then(() => this.enter(attributes, query, true));
    if (flow.isExempt) return this.#enterExempt(attributes, flow);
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
    if (this.#exemptQueue !== undefined) this.fairness.exemptWrites!.leave(this.#exemptQueue, response.status < 400);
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

  #enterExempt(attributes: AccessAttributes, flow: Flow): void | Promise<void> {
    const { exemptWrites } = this.fairness;
    this.#exemptQueue = exemptWrites && queueNameOf(attributes);
    const answer = this.#exemptQueue === undefined ? 'go' : exemptWrites!.enter(this.#exemptQueue, this);
    if (answer === 'go') return void flow.count.dispatched++;
    return answer === 'wait' ? this.#wait(flow) : this.#reject(flow, 'queue-full');
  }

  async #wait(flow: Flow): Promise<void> {
    await this.#decision(flow);
    flow.count.dispatched++;
  }

  async #decision(flow: Flow): Promise<void> {
    const rejection = await new Promise((resolve) => (this.#decide = resolve));
    if (rejection) this.#reject(flow, 'time-out');
  }

  #reject({ count }: Flow, reason: RejectionReason): never {
    this.seats = 0;
    this.#exemptQueue = undefined;
    count.refused.set(reason, (count.refused.get(reason) ?? 0) + 1);
    throw rejectionError;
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
