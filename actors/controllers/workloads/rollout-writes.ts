/** Applies one Deployment's rollout plan and records Kubernetes' events. */
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import type { Clock } from '../../../runtime/process/clock.js';
import type { ControllerEvents } from '../../../runtime/reconcile/controller-events.js';
import { controllerOf, type Deployment, keyOfObject, type ReplicaSet } from '../../../schemas/meta/object.js';
import { isAlreadyExists, isNamespaceTerminating, messageOf, unlessGone } from '../write-errors.js';
import {
  conditionsOf,
  deploymentCondition,
  type DeploymentStatus,
  hasProgressDeadline,
  replaceCondition,
  sameStatus,
} from './deployment-status.js';
import { derivedAskId } from './derived-name.js';
import type { RolloutPlan } from './next-rollout.js';
import { sameTemplate } from './new-replica-set.js';

const DEPLOYMENTS = 'deployments.apps';
const SETS = 'replicasets.apps';

export class RolloutWrites {
  constructor(
    private readonly deployment: Deployment,
    private readonly client: ResourceClient,
    private readonly events: ControllerEvents,
    private readonly clock: Clock,
  ) {}

  /**
   * Creates the new ReplicaSet, updates and deletes others, then writes the status and revision together. Returns false
   * if the plan had to be abandoned.
   */
  async apply(plan: RolloutPlan): Promise<boolean> {
    if (plan.create && !(await this.#create(plan, plan.create))) return false;
    await Promise.all(plan.updates.map((set) => this.#update(plan, set)));
    await Promise.all(plan.removals.map((set) => this.#remove(set)));
    const { metadata, status = {} } = plan.deployment;
    if (metadata !== this.deployment.metadata || !sameStatus(this.deployment.status, status))
      await this.#writeStatus(plan.deployment);
    return true;
  }

  async reportEmptySelector(): Promise<void> {
    const message = 'This deployment is selecting all pods. A non-empty selector is required.';
    this.events.record(this.deployment, 'Warning', 'SelectingAll', message);
    const { generation: observedGeneration = 0 } = this.deployment.metadata;
    if ((this.deployment.status?.observedGeneration ?? 0) < observedGeneration)
      await this.#changeStatus({ observedGeneration });
  }

  /** Returns false if the plan cannot continue. The next reconcile computes a different one. */
  async #create(plan: RolloutPlan, set: ReplicaSet): Promise<boolean> {
    try {
      await this.client.create(SETS, set, { askId: derivedAskId(this.deployment.metadata, 0, set.metadata.name) });
      this.#recordScaling(plan, set);
      return true;
    } catch (error) {
      if (isAlreadyExists(error)) return this.#collided(set);
      if (isNamespaceTerminating(error)) return false;
      await this.#createFailed(set, error);
      throw error;
    }
  }

  /**
   * Handles a name collision: with our own set (a retry or a stale view), or with another template of the same hash.
   */
  async #collided(set: ReplicaSet): Promise<false> {
    const taken = (await this.client.read(SETS, keyOfObject(set)))?.object;
    if (!taken) return false;
    const isOurs = controllerOf(taken)?.uid === this.deployment.metadata.uid;
    if (!isOurs || !sameTemplate(taken['spec']?.template, set.spec?.template))
      await this.#changeStatus({ collisionCount: (this.deployment.status?.collisionCount ?? 0) + 1 });
    return false;
  }

  async #createFailed(set: ReplicaSet, error: unknown): Promise<void> {
    const reason = 'FailedCreateReplicaSet';
    const message = `Failed to create new replica set "${set.metadata.name}": ${messageOf(error)}`;
    this.events.record(this.deployment, 'Warning', reason, message);
    if (!hasProgressDeadline(this.deployment)) return;
    const old = conditionsOf(this.deployment);
    const failed = deploymentCondition('Progressing', 'False', reason, message, this.clock.now());
    const conditions = replaceCondition(old, failed);
    if (conditions !== old) await this.#changeStatus({ conditions: [...conditions] });
  }

  async #update(plan: RolloutPlan, set: ReplicaSet): Promise<void> {
    await this.client.replace(SETS, set);
    this.#recordScaling(plan, set);
  }

  /** Deletes the set only if it is unchanged, and so still has no pods. */
  #remove(set: ReplicaSet): Promise<boolean> {
    const { uid, resourceVersion } = set.metadata;
    return unlessGone(this.client.delete(SETS, keyOfObject(set), { preconditions: { uid, resourceVersion } }));
  }

  #changeStatus(changes: DeploymentStatus): Promise<void> {
    return this.#writeStatus({ ...this.deployment, status: { ...this.deployment.status, ...changes } });
  }

  async #writeStatus(deployment: Deployment): Promise<void> {
    await this.client.replace(DEPLOYMENTS, deployment, { target: 'status' });
  }

  #recordScaling(plan: RolloutPlan, { metadata }: ReplicaSet): void {
    const message = plan.scalings.get(metadata.name);
    if (message) this.events.record(this.deployment, 'Normal', 'ScalingReplicaSet', message);
  }
}
