/** Merges events and rollouts into one timeline. Pure. */
import { controllerOf, type KubeObject } from '../../../schemas/meta/object.js';
import type { Window, WindowRow } from '../../../schemas/windows/window.js';
import { cellText } from '../../data/use-window.js';
import { type ObjectRef, refOf } from '../../shell/details.js';

export interface Moment {
  readonly key: string;
  readonly atMs: number;
  readonly kind: 'normal' | 'warning' | 'rollout';
  readonly reason: string;
  readonly object: ObjectRef;
  /** A rollout's workload, with its API group. */
  readonly workload?: ObjectRef;
  readonly message: string;
  readonly count: number;
  /** The Event, or the revision of a rollout. */
  readonly source: ObjectRef;
}

export function eventMoments({ columns, rows, nowMs }: Window): Moment[] {
  const cellOf = (row: WindowRow, column: string) => row.cells[columns.findIndex(({ name }) => name === column)];
  return rows.map((row) => {
    const { key, namespace, name, health } = row;
    const seen = cellOf(row, 'Last Seen');
    const [resource = '', ...rest] = cellText(cellOf(row, 'Object')).split('/');
    return {
      key,
      atMs: seen && typeof seen === 'object' ? seen.sinceMs : nowMs,
      kind: health === 'warning' ? 'warning' : 'normal',
      reason: cellText(cellOf(row, 'Reason')),
      object: { resource, namespace, name: rest.join('/') },
      message: cellText(cellOf(row, 'Message')),
      count: Number(cellOf(row, 'Count') ?? 1),
      source: { resource: 'events', namespace, name },
    };
  });
}

const REVISION = 'deployment.kubernetes.io/revision';

/**
 * A rollout starts when its ReplicaSet or ControllerRevision is created. A rollback reuses one and gives it a new number,
 * so the first number is the one that belongs to the creation time.
 */
export function rolloutMoments(resource: string, revisions: readonly KubeObject[]): Moment[] {
  return revisions.flatMap((revision) => {
    const { uid, namespace, name, creationTimestamp, annotations = {} } = revision.metadata;
    const owner = controllerOf(revision);
    if (!owner || !creationTimestamp) return [];
    const number = annotations[`${REVISION}-history`]?.split(',')[0] ?? annotations[REVISION];
    const cause = annotations[`${REVISION}-history`] ? undefined : annotations['kubernetes.io/change-cause'];
    return {
      key: uid,
      atMs: Date.parse(creationTimestamp),
      kind: 'rollout',
      reason: 'Rollout',
      object: { resource: owner.kind.toLowerCase(), namespace, name: owner.name },
      workload: refOf({ ...owner, namespace }),
      message: `Revision ${number ?? name}${cause ? `: ${cause}` : ''}`,
      count: 1,
      source: { resource, namespace, name },
    };
  });
}

/** By convention, an Event's name ends with the time of its creation in hexadecimal nanoseconds. */
const creationOf = ({ kind, source: { name } }: Moment): string =>
  kind === 'rollout' ? '' : name.slice(name.lastIndexOf('.') + 1);

/** Times have whole seconds. Within one, events keep the order of their creation, and follow the rollout that caused them. */
export function newestFirst(a: Moment, b: Moment): number {
  const [first, second] = [creationOf(a), creationOf(b)];
  return b.atMs - a.atMs || Number(first < second) - Number(first > second);
}

export type Bucket = Record<Moment['kind'], number>;

/** Counts the moments in `count` equal intervals, oldest first. */
export function toBuckets(moments: readonly Moment[], fromMs: number, untilMs: number, count: number): Bucket[] {
  const buckets = Array.from({ length: count }, (): Bucket => ({ normal: 0, warning: 0, rollout: 0 }));
  for (const { atMs, kind } of moments) {
    const index = Math.floor(((atMs - fromMs) / (untilMs - fromMs)) * count);
    buckets[Math.max(0, Math.min(count - 1, index))]![kind]++;
  }
  return buckets;
}
