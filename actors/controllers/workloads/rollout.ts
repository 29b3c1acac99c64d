/**
 * The working copy for one reconcile of a Deployment. Rollout steps change it, and the plan is derived from the result.
 * Pure.
 */
import type { Deployment, PodTemplateSpec, ReplicaSet } from '../../../schemas/meta/object.js';
import { conditionOf } from '../../../schemas/meta/conditions.js';
import { parseTime } from '../../../schemas/meta/time.js';
import {
  conditionsOf,
  type DeploymentCondition,
  deploymentCondition,
  hasProgressDeadline,
  replaceCondition,
  type ConditionStatus,
} from './deployment-status.js';
import type { PodItem } from '../pod-view.js';
import { planDeploymentPulls } from './image-pulls/deployment-pulls.js';
import type { PullFacts, PullPlan } from './image-pulls/pull-plan.js';
import { newReplicaSet, sameTemplate } from './new-replica-set.js';
import { newestAnnotations, REVISION, revisionOf, withSizes } from './revision-annotations.js';
import { maxSurgeOf, newReplicaSetSize, replicasOf } from './rollout-math.js';

export interface RolloutInput extends PullFacts {
  readonly deployment: Deployment;
  /** The ReplicaSets that the Deployment controls. */
  readonly replicaSets: readonly ReplicaSet[];
  /** Whether the ReplicaSet with this UID has an unfinished pod. Used only by the Recreate strategy. */
  hasRunningPods(replicaSetUid: string): boolean;
  /** Used only if there are `prePullNodes`. */
  readonly podsOf?: (replicaSetUid: string) => Iterable<PodItem>;
  readonly nowMs: number;
  readonly hash: (template: PodTemplateSpec, collisionCount: number | undefined) => string;
}

const createdMs = (set: ReplicaSet) => parseTime(set.metadata.creationTimestamp);

export function byAge(a: ReplicaSet, b: ReplicaSet): number {
  return createdMs(a) - createdMs(b) || (a.metadata.name < b.metadata.name ? -1 : 1);
}

export class Rollout {
  readonly deployment: Deployment;
  readonly nowMs: number;
  /** The current template's ReplicaSet, once it exists or is planned. */
  newSet: ReplicaSet | undefined;
  /** Whether `newSet` has yet to be created. */
  isNew = false;
  readonly removals: ReplicaSet[] = [];
  /** ScalingReplicaSet event messages, by ReplicaSet name. */
  readonly scalings = new Map<string, string>();
  conditions: readonly DeploymentCondition[];
  revision: string | undefined;
  readonly pulls: PullPlan | undefined;
  readonly #before = new Map<string, ReplicaSet>();
  #old: ReplicaSet[];

  constructor(readonly input: RolloutInput) {
    this.deployment = input.deployment;
    this.nowMs = input.nowMs;
    this.conditions = conditionsOf(input.deployment);
    const sets = [...input.replicaSets].sort(byAge);
    for (const set of sets) this.#before.set(set.metadata.name, set);
    this.newSet = sets.find((set) => sameTemplate(set.spec?.template, this.deployment.spec?.template));
    this.#old = sets.filter((set) => set !== this.newSet);
    this.pulls = planDeploymentPulls(input, this.newSet);
    if (this.newSet) this.#refreshNewSet(this.newSet);
  }

  /** All sets except `newSet`, oldest first, including the changes made so far. */
  get old(): readonly ReplicaSet[] {
    return this.#old;
  }

  get activeOld(): readonly ReplicaSet[] {
    return this.#old.filter((set) => replicasOf(set) > 0);
  }

  get all(): readonly ReplicaSet[] {
    return this.newSet ? [...this.#old, this.newSet] : this.#old;
  }

  /** The existing sets that were changed, in their desired state. */
  get updates(): ReplicaSet[] {
    return this.all.filter(
      (set) => !(this.isNew && set === this.newSet) && this.#before.get(set.metadata.name) !== set,
    );
  }

  get #nextRevision(): bigint {
    return this.#old.map(revisionOf).reduce((highest, revision) => (revision > highest ? revision : highest), 0n) + 1n;
  }

  #refreshNewSet(set: ReplicaSet): void {
    const annotations = newestAnnotations(this.deployment, set.metadata.annotations, this.#nextRevision, this.nowMs);
    const minReadySeconds = this.deployment.spec?.minReadySeconds;
    const sameSeconds = (set.spec?.minReadySeconds ?? 0) === (minReadySeconds ?? 0);
    if (annotations !== set.metadata.annotations || !sameSeconds) {
      this.#put({
        ...set,
        metadata: { ...set.metadata, annotations },
        spec: { ...set.spec, minReadySeconds },
      });
    }
    this.revision = annotations[REVISION];
    if (!hasProgressDeadline(this.deployment) || conditionOf(this.conditions, 'Progressing')) return;
    const message = `Found new replica set "${set.metadata.name}"`;
    this.setCondition('Progressing', 'True', 'FoundNewReplicaSet', message);
  }

  setCondition(type: 'Progressing', status: ConditionStatus, reason: string, message: string): void {
    this.conditions = replaceCondition(this.conditions, deploymentCondition(type, status, reason, message, this.nowMs));
  }

  /** Plans a ReplicaSet for the current template, unless one exists. */
  ensureNewSet(size = newReplicaSetSize(this.deployment, this.#old, 0)): ReplicaSet {
    if (this.newSet) return this.newSet;
    const revision = this.#nextRevision;
    const { status, spec } = this.deployment;
    const hash = this.input.hash(spec?.template ?? {}, status?.collisionCount);
    const draft = newReplicaSet(this.deployment, hash, revision);
    const name = draft.metadata.name;
    this.newSet = { ...draft, spec: { ...draft.spec, replicas: size } };
    this.isNew = true;
    this.revision = String(revision);
    if (size > 0) this.scalings.set(name, `Scaled up replica set ${name} from 0 to ${size}`);
    if (hasProgressDeadline(this.deployment)) {
      this.setCondition('Progressing', 'True', 'NewReplicaSetCreated', `Created new replica set "${name}"`);
    }
    return this.newSet;
  }

  /** Returns whether the size changes. If so, also updates the desired-replicas and max-replicas annotations. */
  scale(set: ReplicaSet, size: number): boolean {
    if (replicasOf(set) === size) return false;
    this.scaleAnnotated(set, size);
    return true;
  }

  /** Like `scale`, but updates the annotations even if the size is unchanged. */
  scaleAnnotated(set: ReplicaSet, size: number): void {
    const { deployment } = this;
    const desired = replicasOf(deployment);
    const annotations = withSizes(set.metadata.annotations, desired, desired + maxSurgeOf(deployment));
    const from = replicasOf(set);
    if (from === size && annotations === set.metadata.annotations) return;
    this.#put({
      ...set,
      metadata: { ...set.metadata, annotations },
      spec: { ...set.spec, replicas: size },
    });
    if (from === size) return;
    const { name } = set.metadata;
    this.scalings.set(name, `Scaled ${size > from ? 'up' : 'down'} replica set ${name} from ${from} to ${size}`);
  }

  #put(next: ReplicaSet): void {
    if (this.newSet?.metadata.name === next.metadata.name) this.newSet = next;
    else this.#old = this.#old.map((set) => (set.metadata.name === next.metadata.name ? next : set));
  }

  remove(set: ReplicaSet): void {
    this.removals.push(set);
  }
}
