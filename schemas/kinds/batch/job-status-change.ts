/** What the rules of a Job's status ask of a change. */
import type { IJobSpec, IJobStatus } from 'kubernetes-models/batch/v1';
import { conditionOf } from '../../meta/conditions.js';
import { deepEqual } from '../../meta/deep-equal.js';
import type { Input, JobInput } from '../input.js';

/** A Job as one side of the change has it. */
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

  /** Whether one of these is not as it was: conditions by their type, fields of the status by their name. */
  touches(...names: readonly string[]): boolean {
    const { now, before } = this;
    const fields: Readonly<Record<string, unknown>> = now.status;
    const earlier: Readonly<Record<string, unknown>> = before.status;
    return names.some(
      (name) => now.is(name) !== before.is(name) || !deepEqual(fields[name] ?? '', earlier[name] ?? ''),
    );
  }

  /** Whether it ends the Job, or touches one of these. */
  endsOrTouches(...names: readonly string[]): boolean {
    return this.now.isFinished !== this.before.isFinished || this.touches(...names);
  }
}
