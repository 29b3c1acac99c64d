/** The jobs that need the cluster's keys. They read those from the API, as this machine's administrator. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { createInterface } from 'node:readline';
import type { BackupPolicy } from '../../../schemas/backups/backup-policy.js';
import type { ClusterJobs } from '../../../schemas/messages/backup-jobs.js';
import { FLEET_POINTER_FILE } from '../../../server/process/machine-directories.js';
import { ensureInstallation, hasEmbeddedStore, type LocalCluster } from '../cluster/local-cluster.js';
import { assertSameTarget, readPolicy, withOwnClient } from '../cluster/stored-policy.js';
import { accessTo, CLUSTER_REPOSITORY } from '../restic/repository-access.js';
import type { Restic } from '../restic/restic.js';
import { ResticError } from '../restic/restic-error.js';
import type { JobContext, JobHandler } from './job-context.js';

const ERROR_CHARACTERS_MAX = 4_096;

export const clusterJobs: { readonly [K in keyof ClusterJobs]: JobHandler<K> } = {
  identify: async (_, context) => ({ installation: ensureInstallation(locateCluster(context), context.agent.random) }),

  async checkTarget({ repositories }, context) {
    const { policy, open } = await openTarget(context);
    const restic = await open(CLUSTER_REPOSITORY);
    await assertSameTarget(restic, policy);
    await restic.unlock();
    // One damaged repository must not stop the other claims. Its own backup and pruning report it.
    for (const repository of repositories)
      await (await open(repository)).unlock().catch((error: unknown) => {
        if (!(error instanceof ResticError) || error.reason === 'unreachable') throw error;
      });
    return null;
  },

  async saveCluster(request, context) {
    const restic = await (await openTarget(context)).open(CLUSTER_REPOSITORY);
    return withExport(context, (directory) => restic.backUpDirectory(directory, { ...request, readsAll: true }));
  },

  async forget({ snapshots }, context) {
    const { policy, open } = await openTarget(context);
    if (snapshots.some(({ targetId }) => targetId !== policy.spec.targetId)) throw new Error('the target has changed');
    for (const [repository, own] of Map.groupBy(snapshots, (one) => one.repository))
      await (await open(repository)).forget(own.map(({ tag }) => tag));
    return null;
  },
};

function locateCluster({ dataDirectory, agent }: JobContext): LocalCluster {
  const pointer = path.join(dataDirectory, FLEET_POINTER_FILE);
  if (hasEmbeddedStore(dataDirectory)) return { data: dataDirectory };
  if (existsSync(pointer)) return { data: path.dirname(dataDirectory), fleet: readFileSync(pointer, 'utf8') };
  throw new Error(
    `node ${agent.nodeName} cannot read the cluster's store: backups need a voting control-plane node of \`troupe init\`, or \`troupe up\` without --store and --node-container`,
  );
}

/** Throws unless this installation may write to the target. */
async function openTarget(
  context: JobContext,
): Promise<{ policy: BackupPolicy; open: (repository: string) => Promise<Restic> }> {
  const cluster = locateCluster(context);
  const { policy, access } = await withOwnClient(cluster, readPolicy);
  if (policy.spec.suspend || policy.spec.installation !== ensureInstallation(cluster, context.agent.random))
    throw new Error('backups are suspended: run `troupe backup resume`');
  return { policy, open: (repository) => context.openRestic(accessTo(access, repository)) };
}

/** The child keeps the exported files until its input closes, so they never outlive the agent. */
async function withExport<T>(context: JobContext, work: (directory: string) => Promise<T>): Promise<T> {
  const { data, fleet } = locateCluster(context);
  context.signal.throwIfAborted();
  const args = [process.argv[1]!, 'backup', 'export-for-agent', ...(fleet ? ['--fleet', fleet] : ['--data', data])];
  const child = spawn(process.execPath, [...process.execArgv, ...args], { cwd: '/' });
  await once(child, 'spawn');
  const closed = once(child, 'close');
  let errors = '';
  child.stderr
    .setEncoding('utf8')
    .on('data', (text: string) => (errors = (errors + text).slice(-ERROR_CHARACTERS_MAX)));
  const stop = () => void child.stdin.destroy();
  context.signal.addEventListener('abort', stop);
  try {
    const printed = await Promise.race([once(createInterface(child.stdout), 'line'), closed.then(() => undefined)]);
    const result = printed && (await work(printed[0]));
    stop();
    // If the child was killed, its files vanished while they were read.
    if ((await closed)[0] === 0 && result) return result;
    throw new Error(
      `failed to copy the cluster's objects: ${/^troupe: (.*)/m.exec(errors)?.[1] ?? 'the process was killed'}`,
    );
  } finally {
    context.signal.removeEventListener('abort', stop);
    stop();
    await closed;
  }
}
