/**
 * Reconciles Jobs many times with a controller that is killed between any two writes, and checks that each finished pod
 * is counted exactly once.
 */
import test from 'ava';
import { decideJob } from '../../../../../../actors/controllers/workloads/job/job-decision.js';
import { finishOf } from '../../../../../../actors/controllers/workloads/job/job-finish.js';
import { type JobPod, RELEASE } from '../../../../../../actors/controllers/workloads/job/job-pod.js';
import type { Step } from '../../../../../../actors/controllers/workloads/workload.js';
import { validateJobStatusUpdate } from '../../../../../../schemas/kinds/batch/job-status.js';
import type { Job } from '../../../../../../schemas/meta/object.js';
import { fc } from '../../../../../harness/fast-check.js';
import { aJob, aJobPod } from './job-cases.js';

const HOUR = 3_600_000;
const CHECKS_MAX = 400;

class World {
  readonly pods = new Map<string, JobPod>();
  /** The final phase of each finished pod, by UID. */
  readonly ends = new Map<string, string>();
  nowMs = Date.UTC(2026, 0, 1, 1);
  #made = 0;

  constructor(public job: Job) {}

  get isOver(): boolean {
    return finishOf(this.job) !== undefined;
  }

  /** Reconciles the Job once, unless it has finished. The controller is killed after `luck` writes. */
  look(luck: number): void {
    if (this.isOver) return;
    this.nowMs += HOUR;
    const plan = decideJob({ owner: this.job, pods: [...this.pods.values()], nowMs: this.nowMs });
    const writes = (plan.steps ?? []).flatMap((step) => this.#writesOf(step));
    for (const write of writes.slice(0, luck)) write();
    if (luck < writes.length) return;
    const next = { ...this.job, status: plan.status()! };
    const errors = validateJobStatusUpdate(next, this.job);
    if (errors.length > 0) throw new Error(errors.map(({ message }) => message).join(', '));
    this.job = next;
  }

  #writesOf(step: Step): (() => void)[] {
    if ('create' in step)
      return step.create.map(({ distinguisher = '' }) => () => {
        const pod = aJobPod(`p${this.#made++} ${distinguisher}`);
        this.pods.set(pod.uid, pod);
      });
    if ('remove' in step)
      return step.remove.map(
        ({ uid }) =>
          () =>
            this.#set(uid, { terminating: true }),
      );
    if (!('write' in step)) return [];
    return step.write.flatMap((write) =>
      'patch' in write ? () => this.#set(write.patch.uid, { isTracked: write.by !== RELEASE }) : [],
    );
  }

  /** A terminating pod is removed once it has finished and has no finalizer. */
  #set(uid: string, change: Partial<JobPod>): void {
    const pod = this.pods.get(uid);
    if (!pod) return;
    const next = { ...pod, ...change };
    const isOver = next.phase === 'Failed' || next.phase === 'Succeeded';
    if (next.terminating && !next.isTracked && isOver) this.pods.delete(uid);
    else this.pods.set(uid, next);
  }

  end(nth: number, phase: 'Failed' | 'Succeeded'): void {
    const running = [...this.pods.values()].filter((pod) => pod.phase === 'Running');
    const pod = running[nth % running.length];
    if (!pod) return;
    if (!pod.terminating) this.ends.set(pod.uid, phase);
    this.#set(pod.uid, { phase: pod.terminating ? 'Failed' : phase, finishedMs: this.nowMs });
  }
}

const event = fc.record({ luck: fc.oneof(fc.nat(4), fc.constant(1e9)), nth: fc.nat(9), fails: fc.boolean() });

for (const [what, spec] of [
  ['a Job', { completions: 5, parallelism: 3, backoffLimit: 1000 }],
  ['an Indexed Job', { completions: 5, parallelism: 3, backoffLimit: 1000, completionMode: 'Indexed' }],
  [
    'a Job with backoffLimitPerIndex',
    { completions: 5, parallelism: 3, completionMode: 'Indexed', backoffLimitPerIndex: 2 },
  ],
] as const) {
  test(`each finished pod is counted once, whenever the controller is killed: ${what}`, async (t) => {
    await fc.assert(
      fc.property(fc.array(event, { minLength: 5, maxLength: 40 }), (events) => {
        const world = new World(aJob(spec));
        for (const { luck, nth, fails } of events) {
          world.look(luck);
          world.end(nth, fails ? 'Failed' : 'Succeeded');
        }
        for (let looks = 0; !world.isOver && looks < CHECKS_MAX; looks++) {
          world.look(1e9);
          world.end(0, 'Succeeded');
        }
        const ended = [...world.ends.values()];
        const { succeeded = 0, failed = 0 } = world.job.status!;
        t.true(world.isOver, 'the Job finishes');
        t.false(
          [...world.pods.values()].some(({ isTracked }) => isTracked),
          'no pod keeps the tracking finalizer',
        );
        t.is(succeeded, ended.filter((phase) => phase === 'Succeeded').length);
        t.is(failed, ended.filter((phase) => phase === 'Failed').length);
        t.true(succeeded <= 5);
      }),
      { seed: 7, numRuns: 300 },
    );
  });
}
