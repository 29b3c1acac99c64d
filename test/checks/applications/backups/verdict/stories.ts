/** Sequences that once ended with lost or wrong data. A step is an action, or a function that checks a result. */
import type { Action, ActionName } from './actions.js';
import { afterRestore, changeVolumes, volumesOf } from './model.js';
import type { Operator } from './operator.js';
import { checkContent, checkRetrievable } from './verdict.js';
import { readVolumes, SHOP } from './workloads.js';

export type Step = ActionName | Action;

async function shortenRetentionAndReadPlan(operator: Operator): Promise<void> {
  const printed = await operator.configure('--keep', '1');
  operator.expect(/expire|delete/i.test(printed), `--keep 1 does not say that snapshots will go: ${printed}`);
}

async function retrieveFirstSnapshots(operator: Operator): Promise<void> {
  for (const { name, snapshots } of operator.model.volumes) await checkRetrievable(operator, name, snapshots[0]!);
}

async function restoreEarlierClaims(operator: Operator): Promise<void> {
  const { machine, model } = operator;
  const listed = await machine.run('backup list --all -o json');
  for (const { name, snapshots } of model.deleted) {
    const { id } = snapshots.at(-1)!;
    operator.expect(listed.includes(id), `backup list --all lacks the last snapshot of the earlier ${name}`);
    await machine.run(`volume restore ${name} --from ${id} --yes`);
  }
  const earlierOf = (name: string) => model.deleted.find((volume) => volume.name === name)!.backedUp;
  operator.model = changeVolumes(model, ({ name }) => ({ content: earlierOf(name) }));
  await checkContent(operator, SHOP);
}

async function restoreOneClaimOfPod(operator: Operator): Promise<void> {
  const { code, stdout, stderr } = await operator.machine.attempt('volume restore shop/data --yes');
  const printed = stdout + stderr;
  operator.expect(code === 0, `the restore of a released script has failed: ${printed}`);
  operator.expect(/\bwal\b/.test(printed), `the restore of shop/data does not name the pod's other claim: ${printed}`);
  const [data] = await readVolumes(operator.machine, SHOP);
  operator.expect(data === volumesOf(operator.model, SHOP)[0]!.backedUp, `shop/data came back with ${data}`);
}

async function restoreDeletedNamespace(operator: Operator): Promise<void> {
  await operator.machine.run(`restore --recovery-file ${operator.recoveryFile} --namespace shop --yes`);
  operator.model = afterRestore({ volumes: operator.model.deleted, deleted: [] });
  await checkContent(operator, SHOP);
}

export const STORIES: Readonly<Record<string, readonly Step[]>> = {
  'shorter-retention': [
    'apply team',
    'enable',
    'write',
    shortenRetentionAndReadPlan,
    'backup',
    'backup',
    retrieveFirstSnapshots,
  ],
  'old-machine': ['apply team', 'enable', 'takeover', 'write', 'backup', 'old machine returns', 'disaster'],
  'reapplied-namespace': [
    'apply shop',
    'enable',
    'delete the namespace shop',
    'apply shop',
    'backup',
    restoreEarlierClaims,
  ],
  'claims-of-one-pod': ['apply shop', 'enable', 'write', restoreOneClaimOfPod],
  // The retention keeps the day's first snapshot, which must therefore lack the shop.
  'busy-team': [
    'enable',
    'apply shop',
    'backup',
    'delete the namespace shop',
    ...Array<Step>(5).fill('team backup'),
    restoreDeletedNamespace,
  ],
};
