/** The part of the controller that is loaded on first use: its views, its keys, and what reconciles each. */
import type { Controller, ControllerContext } from '../../../runtime/reconcile/controller.js';
import { keyOfObject } from '../../../schemas/meta/object.js';
import type { BackupDependencies } from './backup-controller.js';
import { reconcileRuns, reconcileSchedule } from './backup-queue.js';
import { type BackupParts, openViews } from './backup-views.js';
import { NodeJobs } from './node-jobs.js';
import { OwnerCheck } from './target-owner.js';
import { TransferReconciler } from './transfer-reconciler.js';

/** All other keys are those of VolumeTransfers. */
const SCHEDULE = '*schedule';
const RUNS = '*runs';
const OWNER = '*owner';

export async function openBackups(
  deps: BackupDependencies,
  { clock, views: all }: ControllerContext,
  stopping: AbortSignal,
): Promise<BackupParts> {
  const views = await openViews(all);
  return { views, clock, jobs: new NodeJobs({ ...deps, clock, nodes: views.nodes, stopping }) };
}

export function watchBackups(parts: BackupParts, context: ControllerContext): Controller['reconcile'] {
  const { policies, runs, transfers, users } = parts.views;
  const reconciler = new TransferReconciler(parts);
  const ownerCheck = new OwnerCheck();
  context.watch(policies, () => [SCHEDULE, OWNER]);
  context.watch(runs, () => [SCHEDULE, RUNS]);
  context.watch(transfers, (_, key) => [key]);
  context.watch(users, ({ claims }) =>
    claims.flatMap((claim) => Array.from(transfers.by('claim', claim), keyOfObject)),
  );
  return (key, client) => {
    if (key === SCHEDULE) return reconcileSchedule({ ...parts, client });
    if (key === OWNER) return ownerCheck.reconcile({ ...parts, client });
    return key === RUNS ? reconcileRuns({ ...parts, client }) : reconciler.reconcile(key, client);
  };
}
