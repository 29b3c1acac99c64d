/** In `troupe up`: runs the jobs that need the store and the cluster's keys, which the node's container lacks. */
import { readFile, stat } from 'node:fs/promises';
import { getCACertificates } from 'node:tls';
import type { AgentView } from '../../../node-agent/node/agent-features.js';
import type { BackupJob, ClusterJobs, JobKind, JobResult } from '../../../schemas/messages/backup-jobs.js';
import type { ContainerNodeContext } from '../../feature.js';
import { clusterJobs } from '../node/cluster-jobs.js';
import type { JobHandler } from '../node/job-context.js';
import { type JobControl, JobTable } from '../node/job-table.js';
import { ResticSupply } from '../node/restic-supply.js';
import { findRestic, resticMirror } from '../restic/find-restic.js';
import { removeUnusedKeys } from '../restic/remove-unused-keys.js';
import { assertMounted, Restic } from '../restic/restic.js';
import { mayRestore } from '../restic/restic-versions.js';
import { Baselines } from '../snapshot/baselines.js';
import type { ResticRequest, ResticSource, TargetAddress } from '../container/messages.js';
import { openTargetStream } from './open-target-stream.js';

/** A message of the link has at most 64 MiB. */
const EXECUTABLE_BYTES_MAX = 60e6;

export class UserSide {
  readonly jobs: JobTable;
  readonly checkDirectory = assertMounted;
  readonly openTargetStream = openTargetStream;

  constructor(private readonly context: ContainerNodeContext) {
    this.jobs = new JobTable(context.clock, (job, control) => this.#run(job, control));
  }

  /** In a directory, only that of an existing target. */
  async removeUnusedKeys(address: TargetAddress): Promise<void> {
    if (address.target.startsWith('/')) await assertMounted(address.target);
    await removeUnusedKeys({ ...address, password: '' });
  }

  async getRestic({ mustRestore }: ResticRequest): Promise<ResticSource> {
    const found = await findRestic();
    const isWanted = 'path' in found && (!mustRestore || mayRestore(found.version));
    const mayRun = process.platform === 'linux' && isWanted && (await stat(found.path)).size < EXECUTABLE_BYTES_MAX;
    return { executable: mayRun ? await readFile(found.path) : undefined, mirror: resticMirror() };
  }

  /** The CAs that this machine trusts, as PEM. */
  getCertificates(): string {
    return [...getCACertificates('default'), ...getCACertificates('system')].join('\n');
  }

  #run({ kind, request }: BackupJob, control: JobControl): Promise<JobResult<JobKind>> {
    const { nodeName, clock, random, logger, dataDirectory } = this.context;
    const supply = new ResticSupply({ find: findRestic }, clock);
    return (clusterJobs[kind as keyof ClusterJobs] as JobHandler<JobKind>)(request, {
      ...control,
      // These jobs use nothing else of an agent.
      agent: { nodeName, clock, random, logger } as AgentView,
      dataDirectory,
      baselines: new Baselines(clock),
      disk() {
        throw new Error(`the volumes of node ${nodeName} are in its container`);
      },
      async openRestic(access, options) {
        return new Restic(access, { executable: await supply.provide(false), clock, ...control, ...options });
      },
      hasOutdatedRestic: () => supply.isOutdated,
    });
  }
}
