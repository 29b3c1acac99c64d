/** The annotations from which `kubectl rollout history` and `undo` read a Deployment's revisions. Pure. */
import { REVISION_TIME, revisionTimeAnnotation } from '../../../schemas/workloads/revision-time.js';
import type { Deployment, ReplicaSet } from '../../../schemas/meta/object.js';
import { stackAnnotations } from '../../../schemas/stacks/stack-labels.js';
import { COMPLETED_PODS } from '../../../schemas/stacks/pod-settings.js';

export const REVISION = 'deployment.kubernetes.io/revision';
const REVISION_HISTORY = 'deployment.kubernetes.io/revision-history';
const DESIRED_REPLICAS = 'deployment.kubernetes.io/desired-replicas';
const MAX_REPLICAS = 'deployment.kubernetes.io/max-replicas';
const HISTORY_CHARACTERS_MAX = 2000;

/** All other annotations, such as kubernetes.io/change-cause, are copied from a Deployment to its ReplicaSets. */
const NOT_COPIED = new Set([
  'kubectl.kubernetes.io/last-applied-configuration',
  REVISION,
  REVISION_HISTORY,
  REVISION_TIME,
  DESIRED_REPLICAS,
  MAX_REPLICAS,
  'deprecated.deployment.rollback.to',
  stackAnnotations.dataNode, // `kubectl rollout undo` copies it to the Deployment.
  COMPLETED_PODS,
]);

export type Annotations = Readonly<Record<string, string>>;

function numberIn(annotations: Annotations | undefined, name: string): number | undefined {
  const text = annotations?.[name];
  return text !== undefined && /^-?\d+$/.test(text) ? Number(text) : undefined;
}

/** Parses an int64 as a bigint, because a double would lose digits. Returns 0 if it is absent or malformed. */
const revisionIn = (text = ''): bigint => (/^\d{1,18}$|^[1-8]\d{18}$/.test(text) ? BigInt(text) : 0n);

export const revisionOf = ({ metadata }: ReplicaSet): bigint => revisionIn(metadata.annotations?.[REVISION]);
export const desiredReplicasOf = (set: ReplicaSet) => numberIn(set.metadata.annotations, DESIRED_REPLICAS);
export const maxReplicasOf = (set: ReplicaSet) => numberIn(set.metadata.annotations, MAX_REPLICAS);

/** Returns the same object if it already has all the annotations. */
function withAnnotations(annotations: Annotations | undefined, more: Annotations): Annotations {
  const old = annotations ?? {};
  return Object.entries(more).every(([name, value]) => old[name] === value) ? old : { ...old, ...more };
}

export function withSizes(annotations: Annotations | undefined, desired: number, max: number): Annotations {
  return withAnnotations(annotations, { [DESIRED_REPLICAS]: String(desired), [MAX_REPLICAS]: String(max) });
}

function historyWith(history: string | undefined, revision: string): string {
  const revisions = history ? [...history.split(','), revision] : [revision];
  while (revisions.length > 1 && revisions.join(',').length > HISTORY_CHARACTERS_MAX) revisions.shift();
  return revisions.join(',');
}

/**
 * Returns the newest ReplicaSet's annotations: the Deployment's, its revision and its earlier revisions. Returns the
 * same object if nothing changes. `nowMs` dates a rollback.
 */
export function newestAnnotations(
  deployment: Deployment,
  old: Annotations | undefined,
  revision: bigint,
  nowMs?: number,
): Annotations {
  const copied = Object.entries(deployment.metadata.annotations ?? {}).filter(([name]) => !NOT_COPIED.has(name));
  const annotations = withAnnotations(old, Object.fromEntries(copied));
  const previous = annotations[REVISION];
  if (revisionIn(previous) >= revision) return annotations;
  const history: Annotations = previous
    ? {
        [REVISION_HISTORY]: historyWith(annotations[REVISION_HISTORY], previous),
        ...revisionTimeAnnotation(revision, nowMs),
      }
    : {};
  return { ...annotations, [REVISION]: String(revision), ...history };
}
