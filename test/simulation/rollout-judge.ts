/**
 * Checks how Deployments scale their ReplicaSets and ReplicaSets their pods, against what the controller could see when
 * it reconciled.
 */
import type { Deployment, KubeObject, Pod, ReplicaSet } from '../../schemas/meta/object.js';
import type { Judge } from './controller-judge.js';
import { isAvailable, isActivePod } from './pod-room.js';

const sizeOf = ({ spec }: ReplicaSet): number => spec?.replicas ?? 1;
/** The available pods that remain after scaling, as unavailable ones are deleted first. */
const availableIn = (set: ReplicaSet): number => Math.min(sizeOf(set), set.status?.availableReplicas ?? 0);
const sum = (counts: readonly number[]): number => counts.reduce((total, count) => total + count, 0);

const DESIRED = 'deployment.kubernetes.io/desired-replicas';
/** The Deployment's replica count when the ReplicaSet was last scaled. */
const desiredOf = ({ metadata }: ReplicaSet): number => Number(metadata.annotations?.[DESIRED]);

/**
 * A Deployment that is scaled during a rollout scales its ReplicaSets proportionally, as in Kubernetes. Availability is
 * not checked then.
 */
export class DeploymentJudge implements Judge {
  readonly #sets: Map<string, ReplicaSet>;
  readonly #most: number;
  readonly #leastAvailable: number;
  readonly #isScaled: boolean;

  constructor({ spec }: Deployment, sets: readonly ReplicaSet[]) {
    this.#sets = new Map(sets.map((set) => [set.metadata.name, set]));
    const { replicas = 1, strategy } = spec ?? {};
    this.#isScaled = sets.some((set) => sizeOf(set) > 0 && desiredOf(set) !== replicas);
    const { maxSurge, maxUnavailable } = strategy?.rollingUpdate ?? { maxSurge: 0, maxUnavailable: replicas };
    const amount = (of: number | string | undefined, round: (share: number) => number) =>
      typeof of === 'number' ? of : round((Number.parseInt(of ?? '25%', 10) * replicas) / 100);
    const surge = amount(maxSurge, Math.ceil);
    this.#most = replicas + surge;
    this.#leastAvailable = replicas - (amount(maxUnavailable, Math.floor) || (surge === 0 ? 1 : 0));
  }

  create(draft: KubeObject): string | undefined {
    return this.replace(draft);
  }

  replace(object: KubeObject): string | undefined {
    const set = object as ReplicaSet;
    const before = this.#sets.get(set.metadata.name);
    this.#sets.set(set.metadata.name, set);
    const from = before ? sizeOf(before) : 0;
    const all = [...this.#sets.values()];
    if (sizeOf(set) > from) {
      const total = sum(all.map(sizeOf));
      return total > this.#most ? `${total} pods, and ${this.#most} may be` : undefined;
    }
    const available = sum(all.map(availableIn));
    const isLess = before !== undefined && availableIn(set) < availableIn(before);
    return isLess && !this.#isScaled && available < this.#leastAvailable
      ? `${available} available pods would be left, and ${this.#leastAvailable} must be`
      : undefined;
  }
}

export class ReplicaJudge implements Judge {
  readonly #living: Set<Pod>;
  readonly #size: number;
  #created = 0;

  constructor(owner: ReplicaSet, pods: readonly Pod[]) {
    this.#living = new Set(pods.filter(isActivePod));
    this.#size = sizeOf(owner);
  }

  create(): string | undefined {
    const count = this.#living.size + ++this.#created;
    return count > this.#size ? `${count} pods, and ${this.#size} are wanted` : undefined;
  }

  remove(pod: Pod): string | undefined {
    this.#living.delete(pod);
    if (!isAvailable(pod) || this.#size === 0) return undefined;
    const useful = [...this.#living].filter(isAvailable).length;
    return useful < Math.min(this.#size, this.#living.size)
      ? `${useful} of ${this.#living.size} that stay are available, and ${this.#size} are wanted`
      : undefined;
  }
}
