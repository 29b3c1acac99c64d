/** Prometheus metrics: dispatched and rejected requests per FlowSchema, and seat usage per priority level. */
import type { FairSeats } from './fair-seats.js';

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

  text(seats: FairSeats): string {
    const flows = [...this.#all.values()].map((count) => {
      const labels = `priority_level="${count.level}",flow_schema="${count.schema}"`;
      return { ...count, labels };
    });
    const levels = [...seats.levels()].map((level) => ({ ...level, labels: `priority_level="${level.limits.name}"` }));
    const gauge = (name: string, valueOf: (level: (typeof levels)[number]) => number) =>
      metric(
        name,
        'gauge',
        levels.map((level) => `{${level.labels}} ${valueOf(level)}`),
      );
    return [
      metric(
        'dispatched_requests_total',
        'counter',
        flows.map(({ labels, dispatched }) => `{${labels}} ${dispatched}`),
      ),
      metric(
        'rejected_requests_total',
        'counter',
        flows.flatMap(({ labels, refused }) =>
          [...refused].map(([reason, count]) => `{${labels},reason="${reason}"} ${count}`),
        ),
      ),
      gauge('current_inqueue_requests', ({ waitingCount }) => waitingCount),
      gauge('current_executing_seats', ({ inUse }) => inUse),
      gauge('nominal_limit_seats', ({ limits }) => limits.nominal),
      gauge('lower_limit_seats', ({ limits }) => limits.least),
      gauge('upper_limit_seats', ({ limits }) => limits.most),
    ].join('');
  }
}

function metric(name: string, type: string, values: readonly string[]): string {
  if (values.length === 0) return '';
  const lines = values.map((value) => `${PREFIX}_${name}${value}\n`);
  return `# TYPE ${PREFIX}_${name} ${type}\n${lines.join('')}`;
}
