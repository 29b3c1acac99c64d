/** Stops the writes of a cluster whose target belongs to another copy of it. */
import { again, done, type Outcome } from '../../../runtime/reconcile/controller.js';
import { BACKUP_POLICY_TYPE, type BackupPolicy, POLICY_NAME } from '../../../schemas/backups/backup-policy.js';
import type { TargetState } from '../../../schemas/messages/backup-jobs.js';
import { formatTime } from '../../../schemas/meta/time.js';
import { describeForeignEntry, findForeignEntry } from '../target/ownership.js';
import { BackupError, causeOf } from './backup-error.js';
import { assertMayWrite, findControlNode, policyOf, takenOverError } from './backup-target.js';
import type { BackupWork } from './backup-views.js';
import { updatePolicy } from './catalogs.js';

/** A machine that returns checks at once. This is for one that was only cut off, and that has no backup due. */
const CHECK_GAP_MS = 3_600_000;
const RETRY_MS = 300_000;

/** Reads the target, and suspends the policy if it is no longer this cluster's. Throws BackupError. */
export async function assertOwner(work: BackupWork, controlNode?: string): Promise<TargetState> {
  const { views, jobs, client, clock } = work;
  await assertMayWrite(work);
  const state = await jobs.run(controlNode ?? (await findControlNode(work)), 'inspectTarget', {});
  await views.policies.fresh();
  await assertMayWrite(work);
  const { metadata, spec, status } = policyOf(views);
  if (state.targetId !== spec.targetId) throw new BackupError('the target changed meanwhile');
  const foreign = findForeignEntry(status?.head, state);
  if (!foreign) return state;
  const message = describeForeignEntry(foreign, spec.installation);
  await updatePolicy(work, () => ({ takenOver: { time: formatTime(clock.now()), message } }));
  await client.update<BackupPolicy>(BACKUP_POLICY_TYPE, POLICY_NAME, metadata.uid, (stored) => ({
    ...stored,
    spec: { ...stored.spec, suspend: true },
  }));
  throw takenOverError(message);
}

/** Checks between the runs too, so that a second copy of the cluster is reported long before the next one. */
export class OwnerCheck {
  #dueMs = -Infinity;

  async reconcile(work: BackupWork): Promise<Outcome> {
    const { views, clock } = work;
    const policy = views.policies.get(POLICY_NAME);
    if (!policy || policy.spec.suspend) return done;
    if (clock.monotonic() >= this.#dueMs) {
      // The next run reports why the target cannot be read.
      const outcome = await assertOwner(work).catch(causeOf);
      this.#dueMs = clock.monotonic() + (typeof outcome === 'string' ? RETRY_MS : CHECK_GAP_MS);
    }
    return again(this.#dueMs - clock.monotonic());
  }
}
