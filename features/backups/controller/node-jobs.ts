/** Runs the jobs of schemas/messages/backup-jobs.ts on nodes. */
import type { NodeItem } from '../../../actors/controllers/node-view.js';
import type { Bus } from '../../../bus/bus.js';
import { nodeAskSubject } from '../../../bus/subjects.js';
import { type Clock, sleep } from '../../../runtime/process/clock.js';
import type { Random } from '../../../runtime/process/random.js';
import type { View } from '../../../runtime/views/view.js';
import { StatusError } from '../../../schemas/errors.js';
import type {
  JobKind,
  JobRequest,
  JobResult,
  JobState,
  SnapshotResult,
} from '../../../schemas/messages/backup-jobs.js';
import { OLDEST_PEER } from '../../../schemas/release.js';
import { truncate } from '../../../schemas/text/truncate.js';
import { BackupError } from './backup-error.js';

interface JobPorts {
  readonly bus: Pick<Bus, 'ask'>;
  readonly clock: Clock;
  readonly random: Random;
  readonly nodes: View<NodeItem>;
  readonly stopping: AbortSignal;
}

/** Called while a job runs. A BackupError cancels the job. */
export type ReportProgress = (message: string) => Promise<void>;

const ASK_BUDGET_MS = 15_000;
/** Long enough for an agent to restart. */
const SILENCE_MAX_MS = 60_000;
const JOB_HOURS_MAX = 24;
const POLL_GAP_MS = 250;
const MESSAGE_CHARACTERS_MAX = 500;

export class NodeJobs {
  constructor(private readonly ports: JobPorts) {}

  /** Throws BackupError if the job fails or its node stays silent. The job may have taken effect nevertheless. */
  async run<K extends JobKind>(
    node: string,
    kind: K,
    request: JobRequest<K>,
    report?: ReportProgress,
  ): Promise<JobResult<K>> {
    const { clock, random, nodes, stopping } = this.ports;
    // A transfer that began before the control plane's upgrade must still release its volumes.
    if (kind !== 'end') assertSupported(nodes, node);
    const [id, startedMs] = [random.uuid(), clock.monotonic()];
    try {
      for (let heardMs = startedMs; ; await sleep(clock, POLL_GAP_MS, stopping)) {
        stopping.throwIfAborted();
        const state = await this.#poll<K>(node, { id, kind, request });
        if (state?.kind === 'done') return state.result;
        const message = truncate(
          state ? String(state.message) : `node ${node} is not responding`,
          MESSAGE_CHARACTERS_MAX,
        );
        if (state) heardMs = clock.monotonic();
        if (state?.kind === 'failed' || clock.monotonic() - heardMs > SILENCE_MAX_MS) throw new BackupError(message);
        if (clock.monotonic() - startedMs > JOB_HOURS_MAX * 3_600_000)
          throw new BackupError(`node ${node} did not finish within ${JOB_HOURS_MAX} hours`);
        // Everything waits for this job, and a worker may be asked.
        if (kind === 'identify' && clock.monotonic() - startedMs > SILENCE_MAX_MS)
          throw new BackupError(`node ${node} did not identify itself`);
        await report?.(message);
      }
    } catch (error) {
      // An agent that misses this cancels the job once nobody polls it.
      void this.#ask(node, 'cancelBackupJob', { id }).catch(() => {});
      throw error;
    }
  }

  /** Undefined if there is no response. */
  async #poll<K extends JobKind>(node: string, job: object): Promise<JobState<K> | undefined> {
    try {
      return (await this.#ask(node, 'backupJob', job)) as JobState<K>;
    } catch (error) {
      if (error instanceof StatusError && error.code === 400) throw new UnsupportedNodeError(node);
      return undefined;
    }
  }

  #ask(node: string, method: string, message: object): Promise<unknown> {
    const ask = { id: '', address: `node/${node}`, method, message, budgetMs: ASK_BUDGET_MS, from: 'system' as const };
    return this.ports.bus.ask(nodeAskSubject(node), ask);
  }
}

/** An outdated agent would ignore the parts of a job that it does not know. Throws BackupError. */
export function assertSupported(nodes: View<NodeItem>, name: string): void {
  if (nodes.get(name)?.isOutdated)
    throw new BackupError(`node ${name} runs a version of Troupe older than ${OLDEST_PEER}: upgrade the node`);
}

/** The agent does not know the job, or was built without backups. */
export class UnsupportedNodeError extends BackupError {
  constructor(node: string) {
    super(`the agent of node ${node} does not support these backups: upgrade the node`);
  }
}

/** Keeps what a node reports from corrupting a catalog. Throws BackupError. */
export function checkSnapshot(result: SnapshotResult | undefined): SnapshotResult {
  const { id, bytes = 0, pauseMs } = result ?? {};
  if (typeof id !== 'string' || !/^[0-9a-f]{64}$/.test(id) || ![bytes, pauseMs ?? 0].every(Number.isFinite))
    throw new BackupError('the node reported an invalid snapshot');
  return { id, bytes, ...(typeof pauseMs === 'number' && { pauseMs }) };
}
