/** Posts the cluster's problems to AlertReceivers, at least once. Loaded when the first receiver exists. */
import { ProblemFinder, type ProblemFinderDependencies } from '../finder/problem-finder.js';
import type { Clock } from '../../../runtime/process/clock.js';
import type { CallDestination, DestinationResponse } from '../../../runtime/services/destination-call.js';
import { RetryAfter } from '../../../runtime/services/retry-after.js';
import { setCondition } from '../../../schemas/meta/conditions.js';
import { formatTime } from '../../../schemas/meta/time.js';
import type { AlertReceiver, FiringAlert } from '../../../schemas/monitoring/alert-receiver.js';
import type { Problem } from '../../../schemas/problems/problem.js';
import {
  type AlertChanges,
  alertmanagerBody,
  alertsFor,
  changesOf,
  fingerprintOf,
  toUnposted,
  webhookBody,
} from './alerts.js';

export interface AlertPosterDependencies extends ProblemFinderDependencies {
  readonly call: CallDestination;
}

interface PosterPorts {
  readonly clock: Clock;
  readonly call: CallDestination;
  readonly findProblems: () => Promise<readonly Problem[]>;
}

/** What is remembered of a receiver. After a failover, resolving and repeating merely start over. */
interface Memory {
  readonly uid: string;
  /** When each firing alert last had a problem. */
  seenMs: ReadonlyMap<string, number>;
  postedMs: number;
  readonly retryAfter: RetryAfter<DestinationResponse>;
}

/** Receivers that are due within this time share one search. */
const SEARCH_FRESH_MS = 5_000;
/** A problem that returns within this time is neither resolved nor announced again. */
const RESOLVE_AFTER_MS = 25_000;
/** The hub sees no restarts. A crash loop in a member looks available between them, and then has a new grace period. */
const RESOLVE_DOWN_AFTER_MS = 5 * 60_000;
const REPEAT_MS = 60_000;
const POST_MS = 10_000;
const SEARCH_MS = 60_000;

const resolveAfterMs = ({ labels }: FiringAlert): number =>
  labels['reason'] === 'WorkloadDown' ? RESOLVE_DOWN_AFTER_MS : RESOLVE_AFTER_MS;

export function createAlertPoster(deps: AlertPosterDependencies): AlertPoster {
  const finder = new ProblemFinder(deps);
  const findProblems = async (): Promise<Problem[]> =>
    (await finder.find({ mayList: async () => true })).problems.map(({ problem }) => problem);
  return new AlertPoster({ ...deps, findProblems });
}

export class AlertPoster {
  readonly #memories = new Map<string, Memory>();
  #search: { readonly atMs: number; readonly problems: Promise<readonly Problem[]> } | undefined;

  constructor(private readonly deps: PosterPorts) {}

  forget(name: string): void {
    this.#memories.delete(name);
  }

  /** Returns the receiver's next status. Never rejects. */
  async post(receiver: AlertReceiver): Promise<NonNullable<AlertReceiver['status']>> {
    const { metadata, spec, status: { firing = [], conditions = [] } = {} } = receiver;
    const ready = (status: 'True' | 'False', reason: string, message: string) =>
      setCondition(conditions, { type: 'Ready', status, reason, message }, formatTime(this.deps.clock.now()));
    const problems = await this.#problems().catch((error: Error) => error);
    if (problems instanceof Error)
      return {
        ...receiver.status,
        conditions: ready('False', 'SearchFailed', `failed to search for problems: ${problems.message}`),
      };
    const alerts = alertsFor(receiver, problems);
    const nowMs = this.deps.clock.monotonic();
    const known = this.#memories.get(metadata.name);
    const memory: Memory =
      known?.uid === metadata.uid
        ? known
        : {
            uid: metadata.uid,
            seenMs: new Map(),
            postedMs: Number.NEGATIVE_INFINITY,
            retryAfter: new RetryAfter(this.deps.clock),
          };
    this.#memories.set(metadata.name, memory);
    const current = new Set(alerts.map(fingerprintOf));
    const seenMs = new Map(
      firing.map(fingerprintOf).map((id) => [id, (current.has(id) ? undefined : memory.seenMs.get(id)) ?? nowMs]),
    );
    memory.seenMs = seenMs;
    const changes = changesOf(alerts, firing, (id, alert) => nowMs - seenMs.get(id)! >= resolveAfterMs(alert));
    const isChanged = changes.started.length + changes.resolved.length > 0;
    const isDue = isChanged || nowMs - memory.postedMs >= REPEAT_MS;
    // Alertmanager also gets an empty list, which tests the connection. A webhook would show that to people.
    const onlyConnects = !isChanged && spec.type !== 'Alertmanager';
    const failure = isDue ? await this.#send(receiver, changes, memory, onlyConnects) : undefined;
    if (isDue) memory.postedMs = failure === undefined ? nowMs : Number.NEGATIVE_INFINITY;
    if (failure !== undefined)
      return { firing, unposted: changes.started.map(toUnposted), conditions: ready('False', 'PostFailed', failure) };
    const next = [...changes.active, ...changes.lingering].map(({ labels, startsAt }) => ({ labels, startsAt }));
    const omitted = changes.omitted > 0 ? `, ${changes.omitted} more omitted` : '';
    return {
      firing: isChanged ? next : firing,
      conditions: ready('True', 'UpToDate', `${next.length} firing${omitted}`),
    };
  }

  /** Returns the cause of a failure. */
  async #send(
    { metadata, spec }: AlertReceiver,
    changes: AlertChanges,
    memory: Memory,
    onlyConnects: boolean,
  ): Promise<string | undefined> {
    const nowMs = this.deps.clock.now();
    const [path, body] =
      spec.type === 'Alertmanager'
        ? ['/api/v2/alerts', alertmanagerBody(changes, nowMs)]
        : ['', webhookBody(metadata.name, changes, nowMs)];
    try {
      const request = {
        path,
        contentType: 'application/json',
        body: JSON.stringify(body),
        timeoutMs: POST_MS,
        onlyConnects,
      };
      const { status, explanation } = await memory.retryAfter.call(() => this.deps.call(spec, request));
      if (status >= 200 && status < 300) return undefined;
      return `the server responded with status ${status}${explanation ? `: ${explanation}` : ''}`;
    } catch (error) {
      return (error as Error).message;
    }
  }

  #problems(): Promise<readonly Problem[]> {
    const atMs = this.deps.clock.monotonic();
    if (this.#search && atMs - this.#search.atMs < SEARCH_FRESH_MS) return this.#search.problems;
    const problems = new Promise<readonly Problem[]>((resolve, reject) => {
      const timer = this.deps.clock.after(SEARCH_MS, () =>
        reject(new Error(`no result within ${SEARCH_MS / 1_000} s`)),
      );
      this.deps
        .findProblems()
        .finally(() => timer.cancel())
        .then(resolve, reject);
    });
    this.#search = { atMs, problems };
    return problems;
  }
}
