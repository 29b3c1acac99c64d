/** Derives a sink's status from the results of its batches. */
import type { SinkFailure, SinkReport } from '../../../schemas/log-sinks/log-batch.js';
import {
  FEDERATED_NAMESPACES,
  type LogSink,
  type LogSinkStatus,
  type SinkCondition,
} from '../../../schemas/log-sinks/log-sink.js';
import { setCondition } from '../../../schemas/meta/conditions.js';
import { formatTime } from '../../../schemas/meta/time.js';

/** Longer than a node's longest pause between attempts, so that a short outage does not count as lag. */
const LAGGING_MS = 120_000;
/** A node with a backlog reports at least once a minute. One that is silent for this long is offline or deleted. */
const SILENT_MS = 300_000;
const NAMES_SHOWN_MAX = 5;

const counterNames = ['deliveredLines', 'simplifiedLines', 'rejectedLines', 'gaps', 'lostEvents'] as const;
type Counters = Record<(typeof counterNames)[number], number>;

/** A sender with undelivered lines. Times are monotonic. */
interface Sender {
  readonly reportedMs: number;
  readonly oldestMs: number | undefined;
  readonly pendingBytes: number;
  readonly failure: SinkFailure | undefined;
}

export interface HealthSnapshot {
  /** Returns the sink's next status. Pure. */
  applyTo(sink: LogSink): LogSinkStatus;
  /** Call once the status is stored. */
  markWritten(): void;
}

export class SinkHealth {
  /** By node. The control plane, which sends Events and checks the connection, has the key ''. */
  readonly #senders = new Map<string, Sender>();
  /** What the stored status does not include yet. */
  readonly #counters: Counters = { deliveredLines: 0, simplifiedLines: 0, rejectedLines: 0, gaps: 0, lostEvents: 0 };
  #lastRejection: string | undefined;
  #hasResult = false;

  /** `unknown` until the first result. */
  get state(): 'unknown' | 'failing' | 'ready' {
    if (!this.#hasResult) return 'unknown';
    for (const { failure } of this.#senders.values()) if (failure) return 'failing';
    return 'ready';
  }

  record({ node = '', backlog, result }: Omit<SinkReport, 'sink'>, nowMs: number): void {
    this.#hasResult = true;
    const failure = result.kind === 'failed' ? result : undefined;
    const pendingBytes = backlog.remainingBytes + (failure ? backlog.batchBytes : 0);
    const oldestMs = pendingBytes > 0 ? nowMs - backlog.lagMs : undefined;
    if (failure || pendingBytes > 0) this.#senders.set(node, { reportedMs: nowMs, oldestMs, pendingBytes, failure });
    else this.#senders.delete(node);
    if (result.kind === 'failed') return;
    this.#counters.deliveredLines += result.lines;
    this.#counters.simplifiedLines += result.simplified;
    this.#counters.rejectedLines += result.rejected;
    this.#counters.gaps += backlog.gaps;
    this.#lastRejection = result.lastRejection ?? this.#lastRejection;
  }

  recordLostEvents(count: number): void {
    this.#counters.lostEvents += count;
  }

  /** The lines of a silent node still wait if it is offline. Its failure may be over, and so no longer counts. */
  async checkSilentNodes(nowMs: number, isOffline: (node: string) => Promise<boolean>): Promise<void> {
    for (const [node, sender] of this.#senders) {
      if (nowMs - sender.reportedMs <= SILENT_MS) continue;
      const isWaiting = node !== '' && (await isOffline(node));
      if (this.#senders.get(node) !== sender) continue;
      if (isWaiting) this.#senders.set(node, { ...sender, reportedMs: nowMs, failure: undefined });
      else this.#senders.delete(node);
    }
  }

  /** Call when the spec has changed, because earlier failures may no longer apply. */
  forgetFailures(): void {
    this.#hasResult = false;
    for (const [node, sender] of this.#senders) this.#senders.set(node, { ...sender, failure: undefined });
  }

  /** `unshipped` are the selected namespaces whose containers run in members. */
  snapshot(nowMs: number, wallMs: number, unshipped: readonly string[] = []): HealthSnapshot {
    const counted = { ...this.#counters };
    const senders = [...this.#senders].sort(([, a], [, b]) => (a.oldestMs ?? nowMs) - (b.oldestMs ?? nowMs));
    const lagMs = nowMs - (senders[0]?.[1].oldestMs ?? nowMs);
    const lagSeconds = Math.floor(lagMs / 1_000);
    const pendingBytes = senders.reduce((sum, [, sender]) => sum + sender.pendingBytes, 0);
    const found = [this.#hasResult && readyCondition(senders, unshipped), caughtUpCondition(lagMs, senders[0]?.[0])];
    const lastRejection = this.#lastRejection;
    return {
      applyTo({ metadata, status = {} }) {
        let { conditions = [] } = status;
        for (const condition of found.filter((one) => one !== false))
          conditions = setCondition(
            conditions,
            { ...condition, observedGeneration: metadata.generation },
            formatTime(wallMs),
          );
        const totals = counterNames.map((name) => [name, addCounts(status[name] ?? 0, counted[name])] as const);
        const rejection = lastRejection !== undefined && { lastRejection };
        return {
          ...status,
          ...Object.fromEntries(totals),
          ...rejection,
          lagSeconds,
          pendingBytes: addCounts(pendingBytes, 0),
          conditions,
        };
      },
      markWritten: () => {
        for (const name of counterNames) this.#counters[name] -= counted[name];
      },
    };
  }
}

/** Nodes report the numbers, and the status must stay valid whatever they are. */
const addCounts = (a: number, b: number): number => Math.min(Number.MAX_SAFE_INTEGER, Math.max(0, a + b));

function readyCondition(senders: readonly (readonly [string, Sender])[], unshipped: readonly string[]): SinkCondition {
  const failing = senders.filter(([, { failure }]) => failure);
  const [node, { failure } = { failure: undefined }] = failing.find(([name]) => name === '') ?? failing[0] ?? [];
  if (!failure && unshipped.length > 0) return unshippedCondition(unshipped);
  if (!failure) return { type: 'Ready', status: 'True', reason: 'Connected', message: 'the engine accepts logs' };
  const message = node ? `sending the logs of node ${node}: ${failure.message}` : failure.message;
  return { type: 'Ready', status: 'False', reason: failure.reason, message };
}

function unshippedCondition(namespaces: readonly string[]): SinkCondition {
  const rest = namespaces.length - NAMES_SHOWN_MAX;
  const names = namespaces.slice(0, NAMES_SHOWN_MAX).join(', ') + (rest > 0 ? ` and ${rest} more` : '');
  const message = `the containers of federated namespaces (${names}) run in members, so this sink ships none of their logs: create a LogSink in each member, and add the namespaces to this sink's spec.excludeNamespaces`;
  return { type: 'Ready', status: 'False', reason: FEDERATED_NAMESPACES, message };
}

function caughtUpCondition(lagMs: number, node: string | undefined): SinkCondition {
  const limit = `${LAGGING_MS / 1_000} s`;
  if (lagMs <= LAGGING_MS)
    return { type: 'CaughtUp', status: 'True', reason: 'CaughtUp', message: `no reported line is older than ${limit}` };
  const message = `${node ? `lines on node ${node}` : 'Events'} have been waiting for more than ${limit}`;
  return { type: 'CaughtUp', status: 'False', reason: 'Lagging', message };
}
