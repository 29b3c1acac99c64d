/** Takes VolumeTransfers from phase to phase. A phase is stored before its work begins, and never returns. */
import { unlessGone } from '../../../actors/controllers/write-errors.js';
import { Limiter } from '../../../runtime/process/limiter.js';
import { again, done, type Outcome } from '../../../runtime/reconcile/controller.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { hasEnded } from '../../../schemas/backups/backup.js';
import {
  VOLUME_TRANSFER_TYPE,
  type VolumeTransfer,
  type VolumeTransferStatus,
} from '../../../schemas/backups/volume-transfer.js';
import { keyOfObject, type ObjectKey } from '../../../schemas/meta/object.js';
import { formatTime, parseTime } from '../../../schemas/meta/time.js';
import { BackupError, causeOf } from './backup-error.js';
import { assertMayWrite, installationOf } from './backup-target.js';
import { type BackupParts, type BackupWork, isLost, itemsOf, refresh } from './backup-views.js';
import { throwRefusal } from './catalogs.js';
import { planTransfer } from './plan-transfer.js';
import { TransferObjects } from './transfer-objects.js';
import { TransferPhases } from './transfer-phases.js';
import { hasPlace } from './transfer-places.js';

/** Keeps a deleted transfer until its nodes have released their volumes. */
const FINALIZER = 'backup.troupe.dev/transfer';
/** Each is planned again at every retry. */
const WAITING_PER_NAMESPACE_MAX = 100;
/** Keeps a flood of new transfers from taking all workers of the controller. */
const PLANNING_PER_NAMESPACE_MAX = 16;
const RETRY_MS = 2_000;
/** Far longer than a scheduler's view of the PersistentVolume can be behind. */
const STRAYS_MS = 120_000;
const ENDED_KEPT_MS = 86_400_000;
/** Continuing could replace data that was written after the original transfer. */
const RESTORED = 'the cluster was restored from a backup that was made during this transfer';
const WAITING = '; waiting to undo it: ';

export class TransferReconciler {
  /** Each plan must see the earlier ones. */
  readonly #planning = new Limiter(1);
  /** By namespace, how many transfers wait for that. */
  readonly #planners = new Map<string, number>();

  constructor(private readonly parts: BackupParts) {}

  async reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    const work = { ...this.parts, client };
    const transfer = work.views.transfers.get(key);
    if (!transfer) return done;
    if (hasEnded(transfer)) return cleanUp(work, transfer);
    const { phase, message = '' } = transfer.status ?? {};
    try {
      if (!phase) return await this.#begin(work, transfer);
      await writeStatus(work, transfer, await advance(work, transfer).catch(throwRefusal));
      return done;
    } catch (error) {
      const cause = causeOf(error);
      if (phase === 'Switching') await writeStatus(work, transfer, { message: `Waiting to finish: ${cause}` });
      else if (phase === 'Undoing')
        await writeStatus(work, transfer, { message: message.split(WAITING)[0] + WAITING + cause });
      else await writeStatus(work, transfer, { phase: phase ? 'Undoing' : 'Failed', message: cause });
      return again(RETRY_MS);
    }
  }

  async #begin(work: BackupWork, transfer: VolumeTransfer): Promise<Outcome> {
    const namespace = transfer.metadata.namespace!;
    const before = this.#planners.get(namespace) ?? 0;
    if (before >= PLANNING_PER_NAMESPACE_MAX) return again(RETRY_MS);
    this.#planners.set(namespace, before + 1);
    try {
      return await this.#planning.run(() => begin(work, transfer));
    } finally {
      const left = this.#planners.get(namespace)! - 1;
      if (left > 0) this.#planners.set(namespace, left);
      else this.#planners.delete(namespace);
    }
  }
}

async function begin(work: BackupWork, transfer: VolumeTransfer): Promise<Outcome> {
  const { views } = work;
  const installation = await installationOf(work);
  await refresh(views);
  assertWanted(work, transfer);
  if ((transfer.status?.installation ?? installation) !== installation) throw new BackupError(RESTORED);
  if (transfer.spec.action === 'Move') await assertMayWrite(work);
  const plan = planTransfer(views, transfer);
  const isOwn = ({ metadata }: VolumeTransfer) => metadata.namespace === transfer.metadata.namespace;
  const waiting = itemsOf(views.transfers).filter((one) => isOwn(one) && one.status && !one.status.phase);
  if (!transfer.status && waiting.length >= WAITING_PER_NAMESPACE_MAX)
    throw new BackupError(`${waiting.length} transfers of this namespace are waiting already: try again later`);
  if (plan.volumes.length === 0)
    await writeStatus(work, transfer, { phase: 'Complete', message: `The data is on node ${plan.node} already` });
  else if (!hasPlace(itemsOf(views.transfers), { ...transfer, status: plan }))
    await writeStatus(work, transfer, { installation, message: 'Waiting for other transfers' });
  else {
    await setFinalizer(work, transfer, true);
    await writeStatus(work, transfer, { ...plan, installation, phase: 'Copying', message: 'Copying' }).catch(
      throwRefusal,
    );
  }
  return again(RETRY_MS);
}

async function advance(work: BackupWork, transfer: VolumeTransfer): Promise<VolumeTransferStatus> {
  const { phase, message = '' } = transfer.status!;
  const phases = new TransferPhases(work, transfer, async (progress) => {
    if (phase === 'Switching') return; // It keeps the cause for which it waits.
    assertWanted(work, transfer);
    await writeStatus(work, transfer, { message: progress });
  });
  if (phase === 'Undoing') return { ...(await phases.undo()), message: message.split(WAITING)[0] };
  if (transfer.status!.installation !== (await installationOf(work))) return { phase: 'Undoing', message: RESTORED };
  if (phase === 'Switching') return phases.switch();
  const next = await (phase === 'Copying' ? phases.copy() : phases.stop());
  assertWanted(work, transfer);
  return next;
}

function assertWanted({ views }: BackupWork, transfer: VolumeTransfer): void {
  const { uid, deletionTimestamp } = views.transfers.get(keyOfObject(transfer))?.metadata ?? {};
  if (uid !== transfer.metadata.uid || deletionTimestamp) throw new BackupError('the transfer was cancelled');
  const { spec, status } = transfer;
  for (const { oldNode } of (spec.onlyIfLost && status?.volumes) || [])
    if (oldNode && oldNode !== status?.node && !isLost(views.nodes.get(oldNode)))
      throw new BackupError(`node ${oldNode} has returned, and keeps its volumes`);
}

async function cleanUp(work: BackupWork, transfer: VolumeTransfer): Promise<Outcome> {
  const { metadata, status } = transfer;
  const ageMs = work.clock.now() - parseTime(status?.completionTime ?? metadata.creationTimestamp);
  if (ageMs < STRAYS_MS) await new TransferObjects(work, transfer).evictStrays();
  await unlessGone(setFinalizer(work, transfer, false));
  if (ageMs < ENDED_KEPT_MS) return again(ENDED_KEPT_MS - ageMs);
  await unlessGone(
    work.client.delete(VOLUME_TRANSFER_TYPE, keyOfObject(transfer), { preconditions: { uid: metadata.uid } }),
  );
  return done;
}

/** Does nothing if the phase has changed, so that two controllers can never both commit and undo. */
async function writeStatus(
  { client, clock }: BackupWork,
  transfer: VolumeTransfer,
  change: VolumeTransferStatus,
): Promise<void> {
  const time = formatTime(clock.now());
  const times = hasEnded({ status: change }) ? { completionTime: time } : change.phase && { phaseTime: time };
  await client.updateStatus<VolumeTransfer>(
    VOLUME_TRANSFER_TYPE,
    keyOfObject(transfer),
    transfer.metadata.uid,
    ({ status }) => (status?.phase === transfer.status?.phase ? { ...status, ...change, ...times } : undefined),
  );
}

async function setFinalizer({ client }: BackupWork, transfer: VolumeTransfer, isSet: boolean): Promise<void> {
  await client.update<VolumeTransfer>(VOLUME_TRANSFER_TYPE, keyOfObject(transfer), transfer.metadata.uid, (stored) => {
    const { finalizers = [] } = stored.metadata;
    if (finalizers.includes(FINALIZER) === isSet) return undefined;
    const next = isSet ? [...finalizers, FINALIZER] : finalizers.filter((name) => name !== FINALIZER);
    return { ...stored, metadata: { ...stored.metadata, finalizers: next } };
  });
}
