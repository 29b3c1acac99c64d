/** Records a node's usage and answers queries for it. Only the samples of the last minute are in memory. */
import type { Logger } from '../../../../runtime/process/logger.js';
import {
  history,
  type HistoryItem,
  type HistoryRequest,
  type UsagePoint,
  type UsageRecord,
} from '../../../../schemas/messages/history.js';
import { compileScope } from '../../../../schemas/messages/node-queries.js';
import { compileLabelSelector } from '../../../../schemas/meta/label-selector.js';
import type { CounterReader, UsageReader } from '../../../../node-agent/cgroups/usage.js';
import type { KnownPod } from '../../../../node-agent/kubelet-api/node-sample.js';
import { HistoryFiles } from './history-files.js';
import { RecordMerger } from './record-merger.js';
import { type SamplerDependencies, UsageSampler } from './usage-sampler.js';

export interface HistoryDependencies<P extends KnownPod> extends SamplerDependencies<P> {
  readonly directory: string;
  readonly logger: Logger;
}

const SAMPLES_PER_BLOCK = 4;
const COMPACT_INTERVAL_MS = 30 * 60_000;

export class UsageHistory<P extends KnownPod> {
  readonly #files: HistoryFiles;
  readonly #sampler: UsageSampler<P>;
  #pending = new RecordMerger(1);
  #samples = 0;
  #compactedMs = Number.NEGATIVE_INFINITY;
  #isFailing = false;
  /** Samples, writes and queries take turns, so that a query sees each sample exactly once. */
  #turn: Promise<unknown> = Promise.resolve();

  constructor(
    reader: Pick<UsageReader, 'machine'> & CounterReader,
    private readonly deps: HistoryDependencies<P>,
  ) {
    this.#files = new HistoryFiles(deps.directory);
    this.#sampler = new UsageSampler(reader, deps);
  }

  /** Takes one sample. */
  record(): Promise<void> {
    return this.#inTurn(async () => {
      for (const record of await this.#sampler.sample()) this.#pending.add(record);
      if (++this.#samples % SAMPLES_PER_BLOCK === 0) await this.#write();
    });
  }

  /** Writes the samples that are in memory. Never rejects. */
  flush(): Promise<void> {
    return this.#inTurn(() => this.#write());
  }

  query(request: HistoryRequest, signal?: AbortSignal): Promise<HistoryItem[]> {
    return this.#inTurn(async () => {
      const { sinceSeconds, untilSeconds, stepSeconds, withContainers } = request;
      const merger = new RecordMerger(stepSeconds, history.pointsMax);
      const isSelected = selectionOf(request);
      const isWithin = (seconds: number) => seconds > sinceSeconds && seconds <= untilSeconds;
      const within = (points: readonly UsagePoint[]) => points.filter(([endSeconds]) => isWithin(endSeconds));
      const visit = (record: UsageRecord) => {
        // A restarted agent does not know a namespace's UID until it is online.
        if (!isSelected(record) && !(record.namespaceUid === undefined && merger.has(record.uid))) return;
        const [points, restarts] = [
          within(record.points),
          record.restarts.filter(({ timeSeconds }) => isWithin(timeSeconds)),
        ];
        const containers = withContainers
          ? record.containers.map(({ name, points: own }) => ({ name, points: within(own) }))
          : [];
        if (points.length + restarts.length > 0) merger.add({ ...record, points, containers, restarts });
      };
      await this.#files.read(sinceSeconds, untilSeconds, visit, signal);
      for (const record of this.#pending.records) visit(record);
      return merger.isTruncated ? [...merger.records, { truncated: true }] : merger.records;
    });
  }

  /** Samples that cannot be written are dropped, so that a full disk does not fill the memory too. */
  async #write(): Promise<void> {
    const { clock, logger } = this.deps;
    const { records } = this.#pending;
    this.#pending = new RecordMerger(1);
    if (records.length === 0) return;
    try {
      try {
        await this.#files.append(records, clock.now());
      } finally {
        await this.#compactIfDue(); // Also after a failure, because it frees disk space.
      }
      this.#isFailing = false;
    } catch (error) {
      if (!this.#isFailing)
        logger.warn({ error: (error as Error).message }, 'failed to write usage history; it will have a gap');
      this.#isFailing = true;
    }
  }

  async #compactIfDue(): Promise<void> {
    const { clock } = this.deps;
    if (clock.monotonic() - this.#compactedMs < COMPACT_INTERVAL_MS) return;
    this.#compactedMs = clock.monotonic();
    await this.#files.compact(clock.now());
  }

  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    const result = this.#turn.then(work);
    this.#turn = result.then(
      () => {},
      () => {},
    );
    return result;
  }
}

function selectionOf({ scope, pods, labelSelector }: HistoryRequest): (record: UsageRecord) => boolean {
  if (!scope) return ({ uid }) => uid === '';
  const [isAllowed, matches] = [compileScope(scope), compileLabelSelector(labelSelector)];
  return (record) =>
    record.uid !== '' &&
    isAllowed(record) &&
    (pods.length === 0 || pods.includes(record.pod)) &&
    matches(record.labels);
}
