/** Compares what Troupe says before a machine is lost, and what it restores afterwards, with the model. */
import { setTimeout as pause } from 'node:timers/promises';
import { type BackupList, isListed, namedSnapshotOf } from './backup-list.js';
import { DATA } from './machine.js';
import { afterRestore, type KnownSnapshot, shouldRun, volumesOf, workloadsOf } from './model.js';
import type { Operator } from './operator.js';
import { readVolumes, tryInPod, type Workload } from './workloads.js';

/** How long a pod without its data gets to start, after all others run. */
const WRONG_START_MS = 5_000;

/** Cuts the power of the cluster's machine, and restores on one with another name, address and engine. */
export async function loseMachine(operator: Operator): Promise<void> {
  await checkVerdict(operator);
  await operator.machine.cutPower();
  await operator.addMachine();
  operator.model = afterRestore(operator.atLastBackup);
  await restore(operator);
  const workloads = workloadsOf(operator.model);
  for (const workload of workloads) if (shouldRun(operator.model, workload)) await checkContent(operator, workload);
  for (const workload of workloads) if (!shouldRun(operator.model, workload)) await checkStaysDown(operator, workload);
}

/** Each volume is called covered, with its last backup, or else is reported. */
async function checkVerdict(operator: Operator): Promise<void> {
  const list = await operator.machine.json<BackupList>('backup list');
  for (const volume of operator.model.volumes) {
    const { name, snapshots } = volume;
    const named = namedSnapshotOf(list, volume)?.id;
    const last = snapshots.at(-1)?.id;
    operator.expect(isListed(list, volume), `backup list lacks ${name}`);
    operator.expect(named === last, `backup list names the backup ${named} of ${name}, but its last one is ${last}`);
  }
}

async function restore(operator: Operator): Promise<void> {
  const line = `restore --recovery-file ${operator.recoveryFile} --data ${DATA} --yes`;
  const { code, stdout, stderr } = await operator.machine.attempt(line);
  const printed = stdout + stderr;
  const missing = operator.model.volumes.filter(({ content }) => content === undefined);
  if (code !== 0 && missing.length === 0) throw new Error(`troupe restore exited with ${code}: ${printed}`);
  operator.expect(code !== 0 || missing.length === 0, `troupe restore succeeded, although data is missing: ${printed}`);
  for (const { name } of operator.model.volumes)
    operator.expect(printed.includes(name), `troupe restore does not name ${name}`);
}

/** Waits for the workload's pod. */
export async function checkContent(operator: Operator, workload: Workload): Promise<void> {
  const found = await readVolumes(operator.machine, workload);
  for (const [index, { name, content }] of volumesOf(operator.model, workload).entries())
    operator.expect(found[index] === content, `${name} came back with ${found[index]} instead of ${content}`);
}

async function checkStaysDown(operator: Operator, workload: Workload): Promise<void> {
  await pause(WRONG_START_MS);
  const isDown = (await tryInPod(operator.machine, workload, 'true')) === undefined;
  operator.expect(isDown, `the pod in ${workload.namespace} runs without its data`);
}

/** The last snapshot of each deleted claim is still there, also if its namespace was deleted or its name reused. */
export async function checkDeletedClaims(operator: Operator): Promise<void> {
  for (const { name, snapshots } of operator.model.deleted)
    if (snapshots.length > 0) await checkRetrievable(operator, name, snapshots.at(-1)!);
}

/** Uses only the recovery file, and the address of an earlier target. */
export async function checkRetrievable(operator: Operator, claim: string, snapshot: KnownSnapshot): Promise<void> {
  const { machine, recoveryFile } = operator;
  const { id, time, target, content } = snapshot;
  const flags = `--recovery-file ${recoveryFile} --target ${target}`;
  const byId = await machine.attempt(`backup dump ${claim} ${flags} --snapshot ${id}`);
  // Release 0.2.0 selects snapshots only by time.
  const knowsIds = !byId.stderr.includes('unknown option');
  const { stdout, stderr } = knowsIds ? byId : await machine.attempt(`backup dump ${claim} ${flags} --at ${time}`);
  operator.expect(stdout.includes(`${content}\n`), `${content} cannot be retrieved from the target: ${stderr}`);
  if (!knowsIds) return;
  const listed = await machine.run(`backup list ${flags} -o json`);
  operator.expect(listed.includes(id), `the list of the target lacks the snapshot of ${content}`);
}
