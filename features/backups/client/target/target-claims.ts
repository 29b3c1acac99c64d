/** Reads the volumes' snapshots from the target itself, so that it also finds those that no VolumeBackup lists. */
import type { ClusterClient } from '../../../../client/cluster-client.js';
import { readPolicy } from '../../cluster/stored-policy.js';
import { findRepositories } from '../../restic/find-repositories.js';
import { requireRestic } from '../../restic/find-restic.js';
import { ResticError } from '../../restic/restic-error.js';
import { describeSnapshot, orderSnapshots } from '../../target/volume-repository.js';
import { Limiter } from '../../../../runtime/process/limiter.js';
import type { VolumeSnapshot } from '../../../../schemas/backups/volume-backup.js';
import { Progress } from '../../../../server/process/progress.js';
import { stderr } from '../../../../server/process/terminal.js';
import { progressPrinter } from '../cluster/follow-request.js';
import { ignoreCodes } from '../cluster/list-items.js';
import { type OpenTarget, openTargetWith } from './open-target.js';

export interface StoredSnapshots {
  /** The oldest first. */
  readonly snapshots: readonly VolumeSnapshot[];
  readonly unreadable: readonly { readonly repository: string; readonly message: string }[];
}

export interface ClaimName {
  readonly namespace: string;
  readonly name: string;
}

/** Each restic derives a key, which takes half a second of CPU time and 60 MB. */
export const READERS_MAX = 4;
/** For a look that the user did not ask for. */
const GLANCE_MS = 5_000;

/** A missing repository has no snapshots. Throws only if the target is unreachable. */
export async function readRepositories(target: OpenTarget, repositories: readonly string[]): Promise<StoredSnapshots> {
  const [limiter, show] = [new Limiter(READERS_MAX), progressPrinter()];
  const snapshots: VolumeSnapshot[] = [];
  const unreadable: { repository: string; message: string }[] = [];
  let outage: ResticError | undefined;
  const read = async (repository: string, index: number): Promise<void> => {
    if (outage) return;
    if (repositories.length > READERS_MAX) show(`Reading repository ${index + 1} of ${repositories.length}`);
    const place = { recoveryKey: target.access.recoveryKey, targetId: target.id, repository };
    try {
      for (const listed of await target.open(repository).snapshots()) snapshots.push(describeSnapshot(listed, place));
    } catch (error) {
      if (!(error instanceof ResticError)) throw error;
      if (error.reason === 'unreachable') outage = error;
      else if (error.reason !== 'missing') unreadable.push({ repository, message: error.message });
    }
  };
  await Promise.all(repositories.map((repository, i) => limiter.run(() => read(repository, i))));
  if (outage) throw outage;
  return { snapshots: orderSnapshots(snapshots), unreadable };
}

/** Returns the snapshots of all claims that have had this name, the oldest first. Warns of damaged repositories. */
export async function readClaimSnapshots(
  target: OpenTarget,
  { namespace, name }: ClaimName,
): Promise<readonly VolumeSnapshot[]> {
  const { snapshots, unreadable } = await readRepositories(
    target,
    await findRepositories(target.access, [namespace, name]),
  );
  for (const { message } of unreadable) stderr.line(`Warning: ${message}.`);
  return snapshots;
}

/**
 * Returns the snapshots in the repositories that the claim's VolumeBackup does not know, as after its namespace was
 * deleted. Only an administrator gets any. Warns if the target cannot be read from here. Backups must be enabled.
 */
export async function findUnlistedSnapshots(
  client: ClusterClient,
  { namespace, name }: ClaimName,
  listed: readonly VolumeSnapshot[],
): Promise<readonly VolumeSnapshot[]> {
  try {
    const access = (await readPolicy(client).catch(ignoreCodes(403)))?.access;
    if (!access) return [];
    const all = await findRepositories(access, [namespace, name], GLANCE_MS);
    const others = all.filter((repository) => !listed.some((one) => one.repository === repository));
    if (others.length === 0) return [];
    const target = await openTargetWith(access, await requireRestic(new Progress()));
    return (await readRepositories(target, others)).snapshots;
  } catch (error) {
    stderr.line(
      `Warning: the target may have snapshots of earlier claims with this name: ${(error as Error).message}.`,
    );
    return [];
  }
}
