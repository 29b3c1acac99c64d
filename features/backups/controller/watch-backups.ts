/** The part of the controller that is loaded on first use: its views, its keys, and what reconciles each. */
import { type Controller, type ControllerContext, done, type Outcome } from '../../../runtime/reconcile/controller.js';
import { hasEnded } from '../../../schemas/backups/backup.js';
import { keyOfObject, type ObjectKey } from '../../../schemas/meta/object.js';
import type { BackupDependencies } from './backup-controller.js';
import { isRunning, reconcileQueue } from './backup-queue.js';
import { BackupRunner } from './backup-runner.js';
import { reconcileSchedule } from './backup-schedule.js';
import { type BackupParts, type BackupWork, openViews, queueOf } from './backup-views.js';
import { ControlNodes } from './control-nodes.js';
import { recordCurrentTarget } from './current-target.js';
import { NodeJobs } from './node-jobs.js';
import { SharedTurns } from './shared-turns.js';
import { OwnerCheck } from './target-owner.js';
import { TransferReconciler } from './transfer-reconciler.js';

/** All other keys are those of VolumeTransfers. */
const SCHEDULE = '*schedule';
const OWNER = '*owner';
/** These are followed by the name of a queue, and by the key of a BackupRun or a VolumeBackup. */
const QUEUE = '*queue ';
const RUN = '*run ';
const RECORD = '*record ';

export async function openBackups(
  deps: BackupDependencies,
  { clock, views: all }: ControllerContext,
  stopping: AbortSignal,
): Promise<BackupParts> {
  const views = await openViews(all);
  const jobs = new NodeJobs({ ...deps, clock, nodes: views.nodes, stopping });
  const controlNodes = new ControlNodes(jobs, views.nodes, deps.random);
  const relayPorts = { bus: deps.bus, clock, random: deps.random };
  return { views, clock, jobs, relayPorts, controlNodes, turns: new SharedTurns(clock, views), stopping };
}

export function watchBackups(parts: BackupParts, context: ControllerContext): Controller['reconcile'] {
  const { policies, records, runs, transfers, users } = parts.views;
  const reconciler = new TransferReconciler(parts);
  const ownerCheck = new OwnerCheck();
  context.watch(policies, () => [SCHEDULE, OWNER]);
  context.watch(records, (_, key) => [RECORD + key]);
  context.watchChanges(policies, ({ before, after }) =>
    before?.spec.targetId === after?.spec.targetId ? [] : Array.from(records.all(), ([key]) => RECORD + key),
  );
  context.watch(runs, (run, key) => [
    QUEUE + queueOf(run),
    ...(run.spec.allNamespaces || hasEnded(run) ? [SCHEDULE] : []),
    ...(isRunning(run) ? [RUN + key] : []),
  ]);
  context.watch(transfers, (_, key) => [key]);
  context.watch(users, ({ claims }) =>
    claims.flatMap((claim) => Array.from(transfers.by('claim', claim), keyOfObject)),
  );
  return (key, client) => {
    if (key === SCHEDULE) return reconcileSchedule({ ...parts, client });
    if (key === OWNER) return ownerCheck.reconcile({ ...parts, client });
    if (key.startsWith(QUEUE)) return reconcileQueue({ ...parts, client }, key.slice(QUEUE.length));
    if (key.startsWith(RUN)) return reconcileRun({ ...parts, client }, key.slice(RUN.length));
    if (key.startsWith(RECORD)) return recordCurrentTarget({ ...parts, client }, key.slice(RECORD.length));
    return reconciler.reconcile(key, client);
  };
}

async function reconcileRun(work: BackupWork, key: ObjectKey): Promise<Outcome> {
  const run = work.views.runs.get(key);
  if (run && isRunning(run)) await new BackupRunner(work, run).run();
  return done;
}
