/** Reads how and when a Job finished from its conditions. */
import { conditionOf } from '../../../../schemas/meta/conditions.js';
import type { Job } from '../../../../schemas/meta/object.js';
import { parseTime } from '../../../../schemas/meta/time.js';

export interface JobFinish {
  readonly condition: 'Complete' | 'Failed';
  /** NaN if the condition has no time. */
  readonly atMs: number;
}

/** Returns undefined if the Job has not finished. */
export function finishOf({ status }: Job): JobFinish | undefined {
  for (const condition of ['Complete', 'Failed'] as const) {
    const existing = conditionOf(status?.conditions, condition);
    if (existing?.status === 'True') return { condition, atMs: parseTime(existing.lastTransitionTime ?? '') };
  }
  return undefined;
}
