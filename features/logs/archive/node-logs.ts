/**
 * A node's logs, as its agent sees them. The archive's thread starts when the first container does, or when somebody
 * reads.
 */
import type { Timer } from '../../../runtime/process/clock.js';
import type { LogSource } from '../../../schemas/logs/log-run.js';
import type { LogQuery, RunSelector } from '../../../schemas/logs/log-search.js';
import type { ContainerState } from '../../../node-agent/containers/container-runtime.js';
import type { NodeQueryHandler } from '../../../node-agent/node/node-queries.js';
import { namesOfContainers } from '../../../node-agent/pod/pod-facts.js';
import type { PodWorker } from '../../../node-agent/pod/pod-worker.js';
import { containerRunOf } from './container-run.js';
import { ContainerTracker } from './container-tracker.js';
import type { ArchivedRun, LogArchive, LogBatch, LogReader, LogSearcher, ReadOptions } from './log-archive.js';
import type { LogQueries } from './log-queries.js';
import type { SimulatedArchive, SimulatedRun } from './simulated-archive.js';
import type { AgentLogs, AgentView } from '../../../node-agent/node/agent-features.js';
import { LogShipping, type LogShippingDependencies } from '../shipping/log-shipping.js';

export interface ArchiveOpener {
  /** Called once. */
  open(): LogArchive;
  /** Whether the archive has work although no container runs: files of an earlier agent, or own logs that rotate. */
  hasWork(): boolean;
}

export interface NodeLogsDependencies
  extends AgentView,
    Pick<LogShippingDependencies, 'sinkCursors' | 'connectEngine'> {
  /** Absent for simulated nodes, except the one that archives its process's own logs. */
  readonly logArchive?: ArchiveOpener | undefined;
}

export type Searcher = Omit<LogSearcher, 'onChange'>;

/** A simulated node remembers this many containers of deleted pods. */
const REMOVED_RUNS_MAX = 100;
const CHECK_EVERY_MS = 30_000;

function containersOf(worker: PodWorker): ContainerState[] {
  const observed = namesOfContainers(worker.pod).map((name) => worker.container(name));
  return observed.flatMap((known) => (known?.previous ? [known.previous, known.current] : (known?.current ?? [])));
}

export class NodeLogs implements AgentLogs, LogReader {
  readonly queries: Readonly<Record<string, NodeQueryHandler>> = {
    logs: async (request, send, signal) => (await this.#getQueries()).search(request as LogQuery, send, signal),
    'purge-logs': async (request, send) => (await this.#getQueries()).purge(request as RunSelector, send),
  };
  #queries: Promise<LogQueries> | undefined;
  #listeners: readonly ((ids: readonly string[]) => void)[] = [];
  #removed: SimulatedRun[] | undefined;
  #archive: LogArchive | undefined;
  #tracker: ContainerTracker | undefined;
  #simulated: Promise<SimulatedArchive> | undefined;
  readonly #shipping: LogShipping;
  #timer: Timer | undefined;
  #isStopped = false;

  constructor(private readonly deps: NodeLogsDependencies) {
    this.#shipping = new LogShipping({ ...deps, logs: this });
  }

  /** Call first: a busy container's files are being rotated away while no agent reads them. */
  start(): void {
    const { runtime, logArchive } = this.deps;
    if (!logArchive) return;
    runtime.onRemoval?.({
      before: async (id) => this.#getTracker()?.beforeRemoval(id),
      after: (id) => this.#tracker?.afterRemoval(id),
    });
    this.#openIfNeeded();
  }

  async releaseMissing(): Promise<void> {
    if (!this.#archive || this.#isSimulated) return;
    const retain = async () => this.#archive?.retain((await this.deps.runtime.list()).containers.map(({ id }) => id));
    await retain().catch(() => {}); // The next agent tries again.
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#timer?.cancel();
    this.#tracker?.stop();
    await Promise.all([this.#shipping.stop(), this.#archive?.close()]);
  }

  handleSinks(digest: string | undefined): void {
    this.#shipping.handleDigest(digest);
  }

  podChanged(worker: PodWorker): void {
    if (worker.closed) return;
    if (!this.#isSimulated)
      for (const state of containersOf(worker))
        this.#getTracker()?.observe(state, worker.pod, this.deps.namespaceUidOf(worker));
    else if (this.#listeners.length > 0) this.#notify(containersOf(worker).map(({ id }) => id));
  }

  podRemoved(worker: PodWorker): void {
    if (!this.#isSimulated) return this.#tracker?.podRemoved(worker.uid);
    const removed = (this.#removed ??= []);
    removed.push(...this.#simulatedRunsOf(worker));
    removed.splice(0, removed.length - REMOVED_RUNS_MAX);
  }

  /** Returns undefined if this node keeps no logs of that source. */
  async searcherOf(source: LogSource): Promise<Searcher | undefined> {
    if (source !== 'container' || !this.#isSimulated) return this.#getArchive();
    return (this.#simulated ??= import('./simulated-archive.js').then(({ SimulatedArchive: Archive }) => {
      const live = () => [...this.deps.pods()].filter(({ closed }) => !closed);
      return new Archive(() => [
        ...(this.#removed ?? []),
        ...live().flatMap((worker) => this.#simulatedRunsOf(worker)),
      ]);
    }));
  }

  async runs(which?: readonly string[] | RunSelector): Promise<readonly ArchivedRun[]> {
    return (await Promise.all((await this.#searchers()).map((searcher) => searcher.runs(which)))).flat();
  }

  async read(id: string, offset: number, options?: ReadOptions): Promise<LogBatch | undefined> {
    for (const searcher of await this.#searchers()) {
      const batch = await searcher.read(id, offset, options);
      if (batch) return batch;
    }
    return undefined;
  }

  onChange(listener: (ids: readonly string[]) => void): () => void {
    this.#listeners = [...this.#listeners, listener];
    return () => (this.#listeners = this.#listeners.filter((other) => other !== listener));
  }

  async shrink(fraction: number): Promise<void> {
    await this.#archive?.shrink(fraction);
  }

  get #isSimulated(): boolean {
    return this.deps.runtime.readLog === undefined;
  }

  #getQueries(): Promise<LogQueries> {
    return (this.#queries ??= import('./log-queries.js').then(
      ({ LogQueries: Queries }) => new Queries(this, this.deps.clock),
    ));
  }

  async #searchers(): Promise<Searcher[]> {
    const both = new Set([await this.searcherOf('container'), await this.searcherOf('system')]);
    return [...both].filter((searcher) => searcher !== undefined);
  }

  #simulatedRunsOf(worker: PodWorker): SimulatedRun[] {
    const namespaceUid = this.deps.namespaceUidOf(worker);
    return containersOf(worker).map((state) => ({ state, run: containerRunOf(state, worker.pod, namespaceUid) }));
  }

  #notify(ids: readonly string[]): void {
    for (const listener of this.#listeners) listener(ids);
  }

  #openIfNeeded(): void {
    if (this.#archive) return;
    if (this.deps.logArchive?.hasWork())
      this.#getArchive()
        ?.stats()
        .catch(() => {});
    else this.#timer = this.deps.clock.after(CHECK_EVERY_MS, () => this.#openIfNeeded());
  }

  #getArchive(): LogArchive | undefined {
    if (this.#archive || this.#isStopped) return this.#archive;
    this.#archive = this.deps.logArchive?.open();
    this.#archive?.onChange((ids) => this.#notify(ids));
    return this.#archive;
  }

  #getTracker(): ContainerTracker | undefined {
    const archive = this.#getArchive();
    return (this.#tracker ??= archive && new ContainerTracker({ ...this.deps, archive }));
  }
}
