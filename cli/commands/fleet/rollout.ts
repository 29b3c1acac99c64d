/** `troupe upgrade workers`: shows, pauses, resumes and aborts the cluster's rollout. */
import type { Rollout } from '../../../fleet/rollout/rollout.js';
import {
  coveredBy,
  getRollout,
  manifestOf,
  readWorkers,
  updateRollout,
} from '../../../fleet/rollout/rollout-records.js';
import { resumeRollout, stopRollout } from '../../../fleet/rollout/rollout-rules.js';
import { type MachinesOptions, withCluster } from '../../../fleet/state/cluster-access.js';
import { describeRollout, rolloutLines } from './rollout-view.js';

export function showRollout(options: MachinesOptions): Promise<string> {
  return withCluster(options, async (records) => {
    const { value: rollout } = await getRollout(records);
    const machines = coveredBy(manifestOf(rollout).id, (await records.machines()).value);
    const view = describeRollout(rollout, await readWorkers(records, machines));
    return `${options.output === 'json' ? JSON.stringify(view, undefined, 2) : rolloutLines(view).join('\n')}\n`;
  });
}

/** Idempotent. */
export async function changeRollout(
  verb: 'pause' | 'resume' | 'abort',
  options: MachinesOptions & { readonly skipFailed?: boolean },
): Promise<string> {
  const change = (rollout: Rollout): Rollout => {
    if (verb === 'abort') return stopRollout(rollout, 'Aborted');
    if (rollout.phase === 'Aborted') throw new Error(`cannot ${verb} the rollout: it was aborted. Start a new one`);
    if (verb === 'resume') return resumeRollout(rollout, options.skipFailed === true);
    return rollout.phase === 'Running' ? stopRollout(rollout, 'Paused') : rollout;
  };
  const rollout = await withCluster(options, (records) => updateRollout(records, change));
  const more = verb === 'resume' ? '' : ' Workers that are already restarting will finish or roll back.';
  return `The rollout of ${manifestOf(rollout).name} is ${rollout.phase.toLowerCase()}.${more}\n`;
}
