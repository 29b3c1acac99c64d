/** The steps of `troupe backup enable` that leave one target, and begin to use another. */
import type { ClusterClient } from '../../../../client/cluster-client.js';
import { readPolicy, requirePolicy } from '../../cluster/stored-policy.js';
import type { Restic } from '../../restic/restic.js';
import { type ClusterHistory, readClusterHistory, writeRecord } from '../../target/cluster-repository.js';
import { findForeignEntry, headAt } from '../../target/ownership.js';
import { readIndex } from '../../target/snapshot-index.js';
import { SystemClock } from '../../../../runtime/process/clock.js';
import { ORIGIN } from '../../../../schemas/backups/snapshot-order.js';
import { formatTime } from '../../../../schemas/meta/time.js';
import { stderr } from '../../../../server/process/terminal.js';
import { openClusterRepository } from './cluster-snapshot.js';
import { adoptTarget } from '../cluster/policy-writes.js';

/**
 * Reads the current settings, and returns the step that notes the next target in the current one. An old recovery file
 * then cannot restore stale data without a warning. That step never fails, because the old target may be gone.
 */
export async function prepareDeparture(
  client: ClusterClient,
  executable: string,
  installation: string,
): Promise<(next: string) => Promise<void>> {
  const stored = await readPolicy(client).catch(() => undefined);
  return async (next) => {
    if (!stored) return;
    const {
      policy: { spec, status },
      access,
    } = stored;
    if (spec.suspend || spec.installation !== installation || spec.target === next) return;
    try {
      const restic = openClusterRepository(access, executable);
      const { newest } = await readClusterHistory(restic, spec.targetId);
      if (findForeignEntry(status?.head, { targetId: spec.targetId, newest })) return;
      const time = formatTime(new SystemClock().now());
      await writeRecord(
        restic,
        'move',
        { position: newest?.position ?? ORIGIN, tag: 'move', installation, time },
        next,
      );
    } catch (error) {
      stderr.line(`Warning: the old target has no note of the new one: ${(error as Error).message}.`);
    }
  };
}

/** The policy must be suspended, and name the target. Returns whether this installation owns the target. */
export async function enterTarget(
  client: ClusterClient,
  restic: Restic,
  { snapshots, newest }: ClusterHistory,
  installation: string,
): Promise<boolean> {
  const { targetId } = (await requirePolicy(client)).spec;
  const isOwner = !newest || newest.installation === installation;
  const last = snapshots.at(-1);
  const index = last && (await readIndex(restic, last.id));
  const head = isOwner ? headAt({ targetId, newest }) : null;
  await adoptTarget(client, { snapshots, head, heldKeep: index?.heldKeep ?? index?.keep });
  return isOwner;
}
