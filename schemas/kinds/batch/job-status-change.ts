/** The queries that Job status validation makes about an update. */
import type { IJobSpec, IJobStatus } from '../../api/batch-v1.js';
import { conditionOf } from '../../meta/conditions.js';
import { deepEqual } from '../../meta/deep-equal.js';
import type { Input, JobInput } from '../input.js';

/** A Job before or after the update. */
class JobState {
  readonly spec: Input<IJobSpec>;
  readonly status: Input<IJobStatus>;

  constructor({ spec, status = {} }: JobInput) {
    this.spec = spec;
    this.status = status;
  }

  /** Whether the condition is True. */
  is(type: string): boolean {
    return conditionOf(this.status.conditions, type)?.status === 'True';
  }

  get isFinished(): boolean {
    return this.is('Complete') || this.is('Failed');
  }
}

export class JobStatusChange {
  readonly now: JobState;
  readonly before: JobState;

  constructor(next: JobInput, previous: JobInput) {
    this.now = new JobState(next);
    this.before = new JobState(previous);
  }

  /** Whether any of the named conditions or status fields changed. */
  touches(...names: readonly string[]): boolean {
    const { now, before } = this;
    const fields: Readonly<Record<string, unknown>> = now.status;
    const earlier: Readonly<Record<string, unknown>> = before.status;
    return names.some(
      (name) => now.is(name) !== before.is(name) || !deepEqual(fields[name] ?? '', earlier[name] ?? ''),
    );
  }

  /** Whether the Job's finished state changed, or any of the named conditions or fields. */
  finishesOrTouches(...names: readonly string[]): boolean {
    return this.now.isFinished !== this.before.isFinished || this.touches(...names);
  }
}
