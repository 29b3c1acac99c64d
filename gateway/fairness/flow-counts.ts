/** Prometheus metrics: dispatched and rejected requests per FlowSchema, and seat usage per priority level. */
import type { FairSeats } from './fair-seats.js';
import { counter, type Family, gauge, point } from '../../runtime/metrics/prometheus-text.js';

export type RejectionReason = 'queue-full' | 'concurrency-limit' | 'time-out';

export interface FlowCount {
  readonly schema: string;
  readonly level: string;
  dispatched: number;
  readonly refused: Map<RejectionReason, number>;
}

const PREFIX = 'apiserver_flowcontrol';

export class FlowCounts {
  readonly #all = new Map<string, FlowCount>();

  /** Returns the same counters for the same names, so that counts survive an update of the schema. */
  of(schema: string, level: string): FlowCount {
    const key = `${schema} ${level}`;
    const count = this.#all.get(key) ?? { schema, level, dispatched: 0, refused: new Map() };
    this.#all.set(key, count);
    return count;
  }

  /** Drops all other counters, which are those of deleted schemas and levels. */
  keepOnly(used: ReadonlySet<FlowCount>): void {
    for (const [key, count] of this.#all) if (!used.has(count)) this.#all.delete(key);
  }

  families(seats: FairSeats): Family[] {
    const flows = [...this.#all.values()];
    const labelsOf = ({ level, schema }: FlowCount) => ({ priority_level: level, flow_schema: schema });
    const levels = [...seats.levels()];
    const byLevel = (name: string, help: string, valueOf: (level: (typeof levels)[number]) => number) =>
      gauge(
        `${PREFIX}_${name}`,
        help,
        levels.map((level) => point(valueOf(level), { priority_level: level.limits.name })),
      );
    return [
      counter(
        `${PREFIX}_dispatched_requests_total`,
        'Requests that were given seats.',
        flows.map((flow) => point(flow.dispatched, labelsOf(flow))),
      ),
      counter(
        `${PREFIX}_rejected_requests_total`,
        'Requests that were rejected.',
        flows.flatMap((flow) =>
          Array.from(flow.refused, ([reason, count]) => point(count, { ...labelsOf(flow), reason })),
        ),
      ),
      byLevel('current_inqueue_requests', 'Requests that wait for seats.', ({ waitingCount }) => waitingCount),
      byLevel('current_executing_seats', 'Seats in use.', ({ inUse }) => inUse),
      byLevel('nominal_limit_seats', "The level's share of the seats.", ({ limits }) => limits.nominal),
      byLevel('lower_limit_seats', 'Seats that the level does not lend.', ({ limits }) => limits.least),
      byLevel('upper_limit_seats', 'The most seats that the level can have by borrowing.', ({ limits }) => limits.most),
    ];
  }
}
