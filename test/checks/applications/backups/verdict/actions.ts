/** What an operator does, or what happens to one. An action whose subject is missing does nothing. */
import { setTimeout as pause } from 'node:timers/promises';
import { until } from '../../../../harness/deadlines.js';
import { DATA } from './machine.js';
import { removeWorkload, shouldRun, volumesOf, workloadsOf } from './model.js';
import type { Operator } from './operator.js';
import { checkDeletedClaims, loseMachine } from './verdict.js';
import { BLOG, REPORTS, SHOP, TEAM, type Workload, writeVolumes } from './workloads.js';

export type Action = (operator: Operator) => Promise<void>;

/** Longer than a month, and than the delay of a shorter retention. */
const WRONG_CLOCK_DAYS = 40;
/** libfaketime reads the clock's file once a second. */
const CLOCK_CHANGE_MS = 2_500;

/** The next scheduled run is months away, also by a wrong clock, so no run competes with a write. */
function enable(operator: Operator, ...flags: readonly string[]): Promise<void> {
  const month = ((new Date().getUTCMonth() + 6) % 12) + 1;
  return operator.useNewTarget('--schedule', `0 0 1 ${month} *`, ...flags);
}

async function backUp(operator: Operator, ...flags: readonly string[]): Promise<void> {
  await operator.machine.run('backup now', ...flags);
  await operator.awaitRuns();
}

async function remove(operator: Operator, workload: Workload, objects: string): Promise<void> {
  if (volumesOf(operator.model, workload).length === 0) return;
  await operator.machine.run(`k delete ${objects}`);
  operator.model = removeWorkload(operator.model, workload);
}

async function setClock(operator: Operator, daysAhead: number): Promise<void> {
  operator.machine.setClock(daysAhead);
  await pause(CLOCK_CHANGE_MS);
  await operator.awaitRuns();
}

async function takeOver(operator: Operator): Promise<void> {
  await loseMachine(operator);
  await operator.machine.run(`backup resume --data ${DATA}`);
  await operator.awaitRuns();
}

/** The replaced machine boots, gets a write that the model ignores, and tries to back up. */
async function returnOldMachine(operator: Operator): Promise<void> {
  const old = operator.machines.at(-2)!;
  old.lab.powerOn();
  await old.ready();
  await old.startTroupe();
  for (const workload of [SHOP, TEAM])
    if (shouldRun(operator.model, workload)) await writeVolumes(old, workload, 'stale');
  const { code } = await old.attempt('backup now');
  operator.expect(code !== 0, 'the replaced cluster has backed up to the target');
  if (code !== 0)
    await until(
      () => old.attempt('problems'),
      ({ stdout }) => stdout.includes('BackupTargetTakenOver'),
    );
  await old.cutPower();
}

export const ACTIONS = {
  enable: (operator) => enable(operator),
  'enable with --keep 1': (operator) => enable(operator, '--keep', '1'),
  'apply shop': (operator) => operator.deploy(SHOP),
  'apply team': (operator) => operator.deploy(TEAM),
  'deploy a stack': (operator) => operator.deploy(BLOG),
  'use a host path': (operator) => operator.deploy(REPORTS),
  async write(operator) {
    for (const workload of workloadsOf(operator.model)) await operator.write(workload);
  },
  backup: (operator) => backUp(operator),
  'team backup': (operator) => backUp(operator, '-n', 'team', '--kubeconfig', operator.teamKubeconfig),
  'delete the namespace shop': (operator) => remove(operator, SHOP, 'namespace shop'),
  "delete team's claim": (operator) => remove(operator, TEAM, '-n team deployment/app pvc/files'),
  async 'shorten the retention'(operator) {
    await operator.configure('--keep', '1');
  },
  'change the target': (operator) => operator.useNewTarget(),
  'clock jumps ahead': (operator) => setClock(operator, WRONG_CLOCK_DAYS),
  'clock is corrected': (operator) => setClock(operator, 0),
  takeover: takeOver,
  'old machine returns': returnOldMachine,
  async disaster(operator) {
    await loseMachine(operator);
    await checkDeletedClaims(operator);
  },
} satisfies Record<string, Action>;

export type ActionName = keyof typeof ACTIONS;
