/** What the handlers of backup jobs get. */
import type { StartAsRoot } from '../../../runtime/process/root-process.js';
import type { AgentView } from '../../../node-agent/node/agent-features.js';
import type { RootWork } from '../../../node-agent/root-work/root-tasks.js';
import type { JobKind, JobRequest, JobResult, RepositoryAccess } from '../../../schemas/messages/backup-jobs.js';
import type { VolumeDirectory } from '../../../schemas/messages/node-link.js';
import type { Restic } from '../restic/restic.js';
import type { ResticOptions } from '../restic/run-restic.js';
import type { StartProcess } from '../restic/start-process.js';
import type { Baselines } from '../snapshot/baselines.js';

export interface JobDisk {
  /** The directory of the built-in volumes. The agent ignores entries with unknown names that start with a dot. */
  readonly root: string;
  /** The volume's directory, which may be missing. */
  pathOf(volume: VolumeDirectory): string;
  readonly asRoot: RootWork;
  /** Starts a child process, or for an agent without root a process in a container. */
  readonly startAsRoot: StartProcess;
  /** The same for a process that outlives the agent. */
  readonly startDetached: StartAsRoot;
}

export interface JobContext {
  readonly agent: AgentView;
  readonly dataDirectory: string;
  /** For an agent in a container: where it sees the root directory of host paths. */
  readonly hostRoot?: string | undefined;
  readonly baselines: Baselines;
  /** Throws one line on a simulated node. */
  disk(): JobDisk;
  /** The result has this job's signal and progress, and can access every file. Throws one line without restic. */
  openRestic(access: RepositoryAccess, options?: Partial<ResticOptions>): Promise<Restic>;
  /** Whether the restic that was last opened is too old for restores. */
  hasOutdatedRestic(): boolean;
  /** A cancelled handler must settle soon, and only when its processes have exited. */
  readonly signal: AbortSignal;
  /** Sets the job's message. */
  progress(line: string): void;
}

/** The message of a thrown error becomes the job's message. */
export type JobHandler<K extends JobKind> = (request: JobRequest<K>, context: JobContext) => Promise<JobResult<K>>;
