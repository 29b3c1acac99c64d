/** Runs a scoring policy while this process is the leader, and publishes its table in the ScoringPolicy's status. */
import { sleep } from '../../runtime/process/clock.js';
import { WorkQueue } from '../../runtime/reconcile/work-queue.js';
import { backOffMs } from '../../schemas/back-off.js';
import { deepEqual } from '../../schemas/meta/deep-equal.js';
import { formatMicroTime } from '../../schemas/meta/time.js';
import { scoringLimits } from '../../schemas/scheduling/scoring-policy.js';
import { Node } from '../definitions/built-in-kinds.js';
import type { Scoring } from '../definitions/scoring.js';
import { validSecondsOf } from '../manifests/field-checks.js';
import { ScoringPolicy } from '../manifests/names.js';
import type { Term } from './leader-election.js';
import { ObjectApi } from './object-api.js';
import { ObjectCache } from './object-cache.js';
import { RUN_MS_MAX } from './operator-runner.js';
import type { ExtensionPorts } from './ports.js';
import { ReadCaches } from './read-caches.js';
import { toError, withDeadline } from './with-deadline.js';

const TABLE = 'table';
/** Changes within this time share one run, which also limits how often the scheduler gets a new table. */
const BATCH_MS = 1_000;
/** Scoring many nodes without a pause would keep the process from renewing its Lease and answering its probes. */
const SLICE_MS = 100;
const RETRY_MS_MAX = 30_000;

type Scores = Readonly<Record<string, number>>;

export class ScoringRunner {
  readonly #queue: WorkQueue;
  readonly #nodes: ObjectCache;
  readonly #reads: ReadCaches;
  readonly #validMs: number;
  #published: { readonly scores: Scores; readonly renewAtMs: number } | undefined;
  #failures = 0;

  constructor(
    private readonly policy: Scoring,
    private readonly ports: ExtensionPorts,
    private readonly term: Term,
  ) {
    this.#queue = new WorkQueue(ports.clock, ports.turn, 1, () => this.#run());
    const enqueue = () => this.#queue.addAfter(TABLE, BATCH_MS);
    this.#nodes = new ObjectCache({ kind: Node }, ports, enqueue);
    this.#reads = new ReadCaches(policy, ports, enqueue);
    this.#validMs = validSecondsOf(policy) * 1_000;
  }

  /** Rejects only if the term ends before the caches are filled. */
  async start(): Promise<void> {
    const { signal } = this.term;
    this.#queue.hold();
    signal.addEventListener('abort', () => this.#queue.stop());
    await Promise.all([this.#nodes, ...this.#reads.caches].map((cache) => cache.start(signal)));
    this.#queue.add(TABLE);
    this.#queue.release();
  }

  /** Waits for nothing, because a late table cannot replace a successor's. */
  async drain(): Promise<void> {
    this.#queue.stop();
  }

  async #run(): Promise<void> {
    const { clock, logger } = this.ports;
    try {
      const deadline = { ms: RUN_MS_MAX, what: 'scoring the nodes', parent: this.term.signal };
      const { scores, isComplete } = await withDeadline(clock, deadline, (signal) => this.#scoreNodes(signal));
      await this.#publish(scores);
      this.#queue.addAfter(TABLE, Math.max(1, this.#published!.renewAtMs - clock.monotonic()));
      if (isComplete) return void (this.#failures = 0);
    } catch (error) {
      if (this.term.signal.aborted) return;
      logger.warn({ cause: toError(error).message }, 'failed to publish the scores; retrying');
    }
    this.#queue.addAfter(TABLE, backOffMs(this.#failures++, BATCH_MS, RETRY_MS_MAX));
  }

  async #scoreNodes(signal: AbortSignal): Promise<{ scores: Scores; isComplete: boolean }> {
    const scores = new Map<string, number>();
    const failed: { key: string; error: Error }[] = [];
    this.#reads.forget(TABLE);
    const { clock } = this.ports;
    let pausedMs = clock.monotonic();
    for (const [key, node] of new Map(this.#nodes.objects)) {
      if (clock.monotonic() - pausedMs > SLICE_MS) pausedMs = await sleep(clock, 0).then(() => clock.monotonic());
      signal.throwIfAborted();
      try {
        const points = await this.policy.score(node, this.#reads.context({ key, signal }, TABLE));
        if (typeof points !== 'number' || !(points >= 0 && points <= 100))
          throw new Error(`score returned ${String(points)}, which is not a number from 0 to 100`);
        if (points >= 0.5) scores.set(key, Math.round(points));
      } catch (error) {
        failed.push({ key, error: toError(error) });
      }
    }
    if (failed[0])
      this.ports.logger.warn({ ...failed[0], nodes: failed.length }, 'score failed; such nodes get no points');
    const best = [...scores].sort(([, a], [, b]) => b - a).slice(0, scoringLimits.nodesMax);
    return { scores: Object.fromEntries(best), isComplete: failed.length === 0 };
  }

  async #publish(scores: Scores): Promise<void> {
    const { api, clock } = this.ports;
    const [last, nowMs, { name }] = [this.#published, clock.monotonic(), this.policy];
    if (last && nowMs < last.renewAtMs && deepEqual(last.scores, scores)) return;
    const beforeRetry = (): void => this.term.confirm();
    const objects = new ObjectApi(
      { json: (method, path, call) => api.json(method, path, { ...call, beforeRetry }) },
      name,
    );
    // The precondition keeps a paused leader's write from replacing its successor's table.
    const resourceVersion = (await objects.get(ScoringPolicy, name, '/status'))?.metadata.resourceVersion;
    this.term.confirm();
    this.#published = undefined; // The write may take effect even if it fails.
    const status = { nodes: scores, renewTime: formatMicroTime(clock.now()) };
    const manifest = { ...ScoringPolicy.of(name, { metadata: { resourceVersion } }), status };
    await objects.apply(ScoringPolicy, manifest, { subresource: '/status' });
    this.#published = { scores, renewAtMs: nowMs + this.#validMs / 3 };
  }
}
