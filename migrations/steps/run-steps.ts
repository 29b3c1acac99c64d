/** Runs the steps that a store has not recorded as done. */
import type { SnapshotStore } from '../../runtime/snapshots/snapshot-store.js';
import { release } from '../../schemas/release.js';

export type Records = Pick<SnapshotStore, 'getRecord' | 'putRecordIfAbsent'>;

export interface Step<Context> {
  /** Part of a record's name, so it never changes. */
  readonly name: string;
  /** Must be idempotent: a kill can interrupt it anywhere, and several hosts can run it at once. */
  run(context: Context): Promise<void>;
}

/** Its value is the version that ran the step. */
export const stepRecordOf = (name: string): string => `migration/${name}`;

/** Runs them in order. Rejects with the first error; a repeated call continues with the step that failed. */
export async function runSteps<Context extends { readonly store: Records }>(
  steps: readonly Step<Context>[],
  context: Context,
): Promise<void> {
  for (const step of steps) {
    const record = stepRecordOf(step.name);
    if (await context.store.getRecord(record)) continue;
    await step.run(context);
    await context.store.putRecordIfAbsent(record, Buffer.from(release.version));
  }
}
