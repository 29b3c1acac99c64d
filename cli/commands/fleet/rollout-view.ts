/** The progress of a rollout by stage and machine, as `troupe upgrade workers` prints it. Pure. */
import type { Rollout } from '../../../fleet/rollout/rollout.js';
import { manifestOf } from '../../../fleet/rollout/rollout-records.js';
import { progressOf, stageOf, stateOf, type Worker } from '../../../fleet/rollout/rollout-rules.js';
import { isOlder } from '../../../schemas/release-order.js';
import { columnsOf } from '../../../server/process/table.js';

const HINTS: Readonly<Record<string, string>> = {
  Offline: 'will be upgraded when it returns',
  Manual: 'its version cannot take part: install the package and run `troupe upgrade` there once',
  Newer: 'it runs a later version; --allow-downgrade would change it',
  Reverted: 'it was upgraded, but runs an earlier version again: start a new rollout',
};

/** A worker may have been changed by hand since its report. */
function shownStateOf(rollout: Rollout, worker: Worker): string {
  const state = stateOf(rollout, worker);
  if (state !== 'Upgraded' || worker.version === undefined) return state;
  return isOlder(worker.version, manifestOf(rollout).release.version) ? 'Reverted' : state;
}

export function describeRollout(rollout: Rollout, workers: readonly Worker[]) {
  const machines = workers
    .map((worker) => {
      const state = shownStateOf(rollout, worker);
      const hint = rollout.phase === 'Aborted' && state === 'Offline' ? undefined : HINTS[state];
      const message = progressOf(rollout, worker.name)?.message ?? hint;
      return { name: worker.name, site: worker.site, stage: stageOf(rollout.stages, worker) + 1, state, message };
    })
    .filter(({ stage }) => stage > 0)
    .toSorted((a, b) => a.stage - b.stage);
  const stages = rollout.stages.map((sites, index) => {
    const counts: Record<string, number> = {};
    for (const { stage, state } of machines) if (stage === index + 1) counts[state] = (counts[state] ?? 0) + 1;
    const state = index < rollout.succeeded ? 'Succeeded' : index === rollout.succeeded ? rollout.phase : 'Waiting';
    return { sites, state, counts };
  });
  const current = stages.find(({ state }) => state === 'Running');
  const isStuck = current && !['Upgraded', 'Pending', 'Downloading', 'Restarting'].some((each) => current.counts[each]);
  const waiting = `stage ${rollout.succeeded + 1} needs one upgraded worker, but none is available. Wait, or abort it and choose other stages`;
  const reverted = machines.some(({ state }) => state === 'Reverted') ? 'some workers were reverted since' : undefined;
  return {
    version: manifestOf(rollout).name,
    phase: rollout.phase === 'Running' && !current ? 'Complete' : rollout.phase,
    message: isStuck ? waiting : (rollout.message ?? reverted),
    stages,
    machines,
  };
}

export function rolloutLines({ version, phase, message, stages, machines }: ReturnType<typeof describeRollout>) {
  const stageRows = stages.map(({ sites, state, counts }, index) => {
    const parts = Object.entries(counts).map(([name, count]) => `${count} ${name}`);
    return [String(index + 1), sites.join(','), state, parts.join(', ')];
  });
  const machineRows = machines.map(({ name, site = '<none>', stage, state, message: detail = '' }) => [
    name,
    site,
    String(stage),
    state,
    detail,
  ]);
  return [
    `The rollout of ${version} is ${phase.toLowerCase()}${message === undefined ? '.' : `: ${message}`}`,
    '',
    ...columnsOf([['STAGE', 'SITES', 'STATE', 'WORKERS'], ...stageRows]),
    '',
    ...columnsOf([['MACHINE', 'SITE', 'STAGE', 'STATE', 'MESSAGE'], ...machineRows]),
  ];
}
