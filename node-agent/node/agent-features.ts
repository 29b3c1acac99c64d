/** The ports through which features keep a node's logs, usage history, backups and faults. All are optional. */
import type { BusStream } from '../../bus/stream.js';
import type { ActivePodFault } from '../../schemas/chaos/active-pod-faults.js';
import type { BackupJob, JobState } from '../../schemas/messages/backup-jobs.js';
import type { PodStatus } from '../../schemas/meta/object.js';
import type { MachineFacts } from '../kubelet-api/node-sample.js';
import type { PodServices } from '../pod/pod-services.js';
import type { PodWorker } from '../pod/pod-worker.js';
import type { NodeAgentDependencies } from './agent-dependencies.js';
import type { NodeQueryHandler } from './node-queries.js';
import type { HostAccess } from './node-streams.js';
import type { UpLink } from './up-link.js';

export interface AgentFeatures {
  readonly createLogs?: ((agent: AgentView) => AgentLogs) | undefined;
  readonly createBackups?: ((agent: AgentView) => AgentBackups) | undefined;
  readonly createFaults?: ((agent: AgentView) => AgentFaults) | undefined;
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
  readonly event: PodServices['event'];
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

export interface AgentFaults {
  readonly query: NodeQueryHandler;
  /** Thaws what the last agent has left frozen. */
  start(): Promise<void>;
  /** Takes over the faults of an earlier agent that a stored status lists. Idempotent. */
  adopt(worker: PodWorker, status: PodStatus | undefined): void;
  /** Undefined before the first fault. */
  active(): ActiveFaults | undefined;
}

export interface ActiveFaults {
  /** Called before anything of a pod is stopped, because frozen processes do not handle signals. Idempotent. */
  thaw(uid: string): void;
  /** The faults that the pod's status should list. The pod's worker is woken when they change. */
  listedFor(uid: string): readonly ActivePodFault[];
  isFrozen(containerId: string): boolean;
  /** Whether the pod is frozen or about to be. A start would hang, and hold a slot of the runtime that others need. */
  defersStarts(uid: string): boolean;
  /** Takes over for a pod with a network fault, which the runtime would bypass by falling back to `localhost`. */
  portForward(worker: PodWorker, port: number, stream: BusStream): Promise<void> | undefined;
  stop(): Promise<void>;
}

export interface AgentHistory {
  readonly query: NodeQueryHandler;
  start(): void;
  stop(): Promise<void>;
}
