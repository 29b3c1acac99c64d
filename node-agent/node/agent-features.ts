/** The ports through which features keep a node's logs, usage history and backups. An agent runs without them. */
import type { BackupJob, JobState } from '../../schemas/messages/backup-jobs.js';
import type { MachineFacts } from '../kubelet-api/node-sample.js';
import type { PodWorker } from '../pod/pod-worker.js';
import type { NodeAgentDependencies } from './agent-dependencies.js';
import type { NodeQueryHandler } from './node-queries.js';
import type { HostAccess } from './node-streams.js';
import type { UpLink } from './up-link.js';

export interface AgentFeatures {
  readonly createLogs?: ((agent: AgentView) => AgentLogs) | undefined;
  readonly createBackups?: ((agent: AgentView) => AgentBackups) | undefined;
  readonly createHistory?: ((host: Pick<HostAccess, 'usage'>, agent: AgentView) => AgentHistory) | undefined;
}

export interface AgentView
  extends Pick<
    NodeAgentDependencies,
    'nodeName' | 'bus' | 'runtime' | 'clock' | 'random' | 'logger' | 'volumes' | 'options'
  > {
  readonly link: Pick<UpLink, 'ask'>;
  readonly machine: MachineFacts;
  readonly pods: () => Iterable<PodWorker>;
  readonly namespaceUidOf: (worker: PodWorker) => string | undefined;
}

export interface AgentLogs {
  /** The handlers of gateways' queries. */
  readonly queries: Readonly<Record<string, NodeQueryHandler>>;
  start(): void;
  /** Called when the runtime has listed its containers for the first time. Never rejects. */
  releaseMissing(): Promise<void>;
  podChanged(worker: PodWorker): void;
  podRemoved(worker: PodWorker): void;
  /** Called after each heartbeat with the `logSinks` of the last reply. */
  handleSinks(digest: string | undefined): void;
  /** Deletes logs under disk pressure, until this fraction is left. */
  shrink(fraction: number): Promise<void>;
  stop(): Promise<void>;
}

export interface AgentBackups {
  /** Begins to clean up after the last agent. */
  start(): Promise<void>;
  poll(job: BackupJob): Promise<JobState>;
  cancel(id: string): Promise<void>;
  stop(): Promise<void>;
}

export interface AgentHistory {
  readonly query: NodeQueryHandler;
  start(): void;
  stop(): Promise<void>;
}
