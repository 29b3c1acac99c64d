/** Maps a StatefulSet's pods to ordinals, as desired or surplus, and resolves its revisions. Pure. */
import type { StatefulSet } from '../../../../schemas/meta/object.js';
import { isAvailable } from '../../pod-view.js';
import type { PullFacts } from '../image-pulls/pull-plan.js';
import { templateOf } from '../revision-data.js';
import { type History, historyOf, statefulSetHistory } from '../revision-history.js';
import type { OwnedRevisions } from '../revisions.js';
import type { KnownClaims } from './stateful-claims.js';
import { ordinalOf, revisionOf, type StatefulPod, type Version } from './stateful-pod.js';
import type { WorkloadObservation } from '../workload.js';

export interface StatefulFacts extends PullFacts {
  readonly revisions: OwnedRevisions;
  readonly claims: KnownClaims;
  /** When each failed pod may be replaced, by UID. */
  readonly backoffUntilMs: ReadonlyMap<string, number>;
}

export type StatefulObservation = WorkloadObservation<StatefulSet, StatefulPod> & StatefulFacts;

export interface Member {
  readonly ordinal: number;
  readonly pod: StatefulPod;
}

export interface Members {
  /**
   * In ascending order; `position` counts from the start ordinal. Since `replicas` may be billions, the list has only
   * the lowest ordinals without a pod, and the highest one of each gap.
   */
  readonly wanted: readonly {
    readonly ordinal: number;
    readonly position: number;
    readonly pod: StatefulPod | undefined;
  }[];
  /** Pods outside the desired ordinals, highest first. */
  readonly condemned: readonly Member[];
}

/** Maximum number of pods created per reconcile, so that a large set's status is updated in between. */
export const BURST_MAX = 500;

export function membersOf({ owner, pods }: StatefulObservation): Members {
  const { replicas = 1, ordinals } = owner.spec;
  const start = ordinals?.start ?? 0;
  const byOrdinal = new Map(pods.map((pod) => [ordinalOf(owner, pod.name) ?? -1, pod]));
  const isWanted = (ordinal: number) => ordinal >= start && ordinal < start + replicas;
  const lowest = Array.from({ length: Math.min(replicas, pods.length + 2 * BURST_MAX) }, (_, i) => start + i);
  const others = [...byOrdinal.keys(), start + replicas].flatMap((ordinal) => [ordinal - 1, ordinal]);
  return {
    wanted: [...new Set([...lowest, ...others.filter(isWanted)])]
      .sort((a, b) => a - b)
      .map((ordinal) => ({ ordinal, position: ordinal - start, pod: byOrdinal.get(ordinal) })),
    condemned: [...byOrdinal]
      .filter(([ordinal]) => ordinal >= 0 && !isWanted(ordinal))
      .map(([ordinal, pod]) => ({ ordinal, pod }))
      .sort((a, b) => b.ordinal - a.ordinal),
  };
}

/** Whether the pod is running, available and not terminating. */
export const isServing = (pod: StatefulPod | undefined, { owner, nowMs }: StatefulObservation): boolean =>
  pod !== undefined && !pod.terminating && isRunning(pod) && isAvailable(pod, owner.spec.minReadySeconds ?? 0, nowMs);

export const isRunning = ({ phase, ready }: StatefulPod): boolean => phase === 'Running' && ready;

export interface Versions {
  readonly history: History;
  /** The version for pods below the partition. */
  readonly current: Version;
  readonly update: Version;
}

export function versionsOf({ owner, pods, revisions, nowMs }: StatefulObservation): Versions {
  const { currentRevision } = owner.status ?? {};
  const names = new Set([currentRevision, ...pods.map(revisionOf)]);
  const isLive = ({ metadata }: { metadata: { name: string } }) => names.has(metadata.name);
  const history = historyOf(owner, { ...revisions, isLive, nowMs }, statefulSetHistory);
  const update = { name: history.current, template: owner.spec.template };
  const current = revisions.owned.find(({ metadata }) => metadata.name === currentRevision);
  if (!current || currentRevision === update.name) return { history, update, current: update };
  return { history, update, current: { name: current.metadata.name, template: templateOf(current) } };
}

/** Pods whose position, counted from the start ordinal, is below the partition keep the current revision. */
export const partitionOf = ({ spec: { updateStrategy } }: StatefulSet): number =>
  updateStrategy?.type === 'OnDelete' ? 0 : (updateStrategy?.rollingUpdate?.partition ?? 0);
