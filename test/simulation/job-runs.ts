/** Derives the outcomes of a Job's pods from their stored history alone, as the reference for the Job's status. */
import type { Job, Pod } from '../../schemas/meta/object.js';
import { isFinishedPod } from './pod-room.js';

const TRACKING = 'batch.kubernetes.io/job-tracking';
const INDEX = 'batch.kubernetes.io/job-completion-index';
/** A controller may act on a spec that has just been changed. */
const VIEW_LAG_MS = 10_000;

export interface JobRun {
  readonly uid: string;
  readonly name: string;
  /** -1 if the Job is not indexed. */
  readonly index: number;
  readonly phase: string | undefined;
  readonly isTracked: boolean;
  /** Whether the pod was deleted, so that it may count as failed regardless of its containers' results. */
  readonly isDeleted: boolean;
  /** The terminal phase when the finalizer was removed, or the latest one while the pod is tracked. */
  readonly end: string | undefined;
  readonly isGone: boolean;
  /** When the finalizer was removed. */
  readonly freeSinceMs: number | undefined;
}

export const hasTerminated = ({ isGone, phase }: JobRun): boolean =>
  isGone || phase === 'Succeeded' || phase === 'Failed';

export function indexOf({ metadata }: Pod): number {
  return Number(metadata.annotations?.[INDEX] ?? -1);
}

export function runOf(pod: Pod, isGone: boolean, before: JobRun | undefined, atMs: number): JobRun {
  const { uid, name, deletionTimestamp, finalizers = [] } = pod.metadata;
  const isTracked = !isGone && finalizers.includes(TRACKING);
  const phase = pod.status?.phase;
  const isCountable = before === undefined || before.isTracked;
  return {
    uid,
    name,
    index: indexOf(pod),
    phase,
    isTracked,
    isDeleted: deletionTimestamp !== undefined,
    end: isCountable ? (isFinishedPod(pod) ? phase : undefined) : before.end,
    isGone,
    freeSinceMs: isTracked ? undefined : (before?.freeSinceMs ?? atMs),
  };
}

/** Tracks the highest parallelism that the Job has now or had recently. */
export class Parallelism {
  #seen: { readonly untilMs: number; readonly count: number }[] = [];

  constructor(private count: number) {}

  change({ spec }: Job, atMs: number): void {
    const count = spec.suspend ? 0 : (spec.parallelism ?? 1);
    if (count !== this.count) this.#seen.push({ untilMs: atMs + VIEW_LAG_MS, count: this.count });
    this.count = count;
  }

  most(atMs: number): number {
    this.#seen = this.#seen.filter(({ untilMs }) => untilMs >= atMs);
    return Math.max(this.count, ...this.#seen.map(({ count }) => count));
  }
}

/** Parses indexes in the format of a Job's status, such as `0-2,4`. */
export function indexesIn(text: string | undefined): readonly number[] {
  return (text ?? '').split(',').flatMap((part) => {
    if (part === '') return [];
    const [first = 0, last = first] = part.split('-').map(Number);
    return Array.from({ length: last - first + 1 }, (_, i) => first + i);
  });
}
