/** Request counts and durations for each rule, since this agent started. */
import { STATUS_CODES } from 'node:http';
import { readRequest, type SeenRequest } from './request-line.js';

/** The upper bounds of the histogram buckets, in seconds: the defaults of Prometheus' client libraries. */
export const BOUNDS = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];
/** Bounds cardinality, because Prometheus keeps every series that it has seen. */
const ANSWERS_MAX = 20_000;
const METHODS: readonly string[] = ['GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS'];

/** A pod may return any status. Non-standard ones are counted by class, such as `4xx`. */
const shownStatus = (status: string): string =>
  Object.hasOwn(STATUS_CODES, status) ? status : `${status.slice(0, 1)}xx`;

export interface RuleTimes {
  count: number;
  seconds: number;
  bytes: number;
  /** The non-cumulative count for each bucket. */
  readonly within: number[];
}

export class RequestCounts {
  /** `RULE METHOD STATUS` → requests. */
  readonly answers = new Map<string, number>();
  readonly times = new Map<string, RuleTimes>();

  constructor(private readonly onRequest?: (request: SeenRequest) => void) {}

  record(lines: string): void {
    for (let at = 0; at < lines.length;) {
      const end = lines.indexOf('\n', at);
      this.#recordLine(lines.slice(at, end));
      at = end + 1;
    }
  }

  /** Drops the counts of deleted rules. */
  retainOnly(isKnown: (rule: string) => boolean): void {
    for (const rule of this.times.keys()) if (!isKnown(rule)) this.times.delete(rule);
    for (const key of this.answers.keys()) if (!isKnown(key.slice(0, key.indexOf(' ')))) this.answers.delete(key);
  }

  #recordLine(line: string): void {
    const request = readRequest(line);
    if (!request) return;
    this.onRequest?.(request);
    const { rule, method, status, bytes, seconds } = request;
    const key = `${rule} ${METHODS.includes(method) ? method : 'OTHER'} ${shownStatus(status)}`;
    const before = this.answers.get(key);
    if (before === undefined && this.answers.size >= ANSWERS_MAX) return;
    this.answers.set(key, (before ?? 0) + 1);
    const times = this.times.get(rule) ?? { count: 0, seconds: 0, bytes: 0, within: BOUNDS.map(() => 0) };
    this.times.set(rule, times);
    times.count++;
    times.seconds += seconds;
    times.bytes += bytes;
    const bound = BOUNDS.findIndex((limit) => seconds <= limit);
    if (bound >= 0) times.within[bound]!++;
  }
}
