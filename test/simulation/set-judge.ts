/**
 * Checks what DaemonSets and StatefulSets do to their pods, against what the controller could see when it reconciled.
 */
import type { KubeObject, Node, Pod } from '../../schemas/meta/object.js';
import type { Judge } from './controller-judge.js';
import { isAvailable, isActivePod } from './pod-room.js';

function nodeOf({ spec }: Pod): string | undefined {
  const terms = spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms;
  return spec.nodeName ?? terms?.[0]?.matchFields?.[0]?.values?.[0];
}

/** The controller must not leave more than `maxUnavailable` eligible nodes without an available pod. */
export class DaemonJudge implements Judge {
  readonly #wanted: readonly string[];
  readonly #deleted = new Set<string>();
  #beside = 0;

  constructor(
    private readonly owner: KubeObject,
    private readonly pods: readonly Pod[],
    nodes: readonly Node[],
  ) {
    this.#wanted = nodes.filter(({ spec }) => !spec?.taints?.length).map(({ metadata }) => metadata.name);
  }

  #on(node: string | undefined): Pod[] {
    return this.pods.filter((pod) => nodeOf(pod) === node && !this.#deleted.has(pod.metadata.uid));
  }

  create(draft: Pod): string | undefined {
    const { maxSurge } = this.owner['spec'].updateStrategy.rollingUpdate;
    if (!this.#on(nodeOf(draft)).some(isAvailable)) return undefined;
    const pairs = this.#wanted.filter((node) => this.#on(node).filter(isActivePod).length > 1).length;
    return pairs + ++this.#beside > maxSurge
      ? `${nodeOf(draft)} has an available pod, and surge is ${maxSurge}`
      : undefined;
  }

  remove(pod: Pod): string | undefined {
    const { maxUnavailable } = this.owner['spec'].updateStrategy.rollingUpdate;
    const node = nodeOf(pod) ?? '';
    this.#deleted.add(pod.metadata.uid);
    if (!isAvailable(pod) || !this.#wanted.includes(node) || this.#on(node).some(isAvailable)) return undefined;
    const down = this.#wanted.filter((one) => !this.#on(one).some(isAvailable)).length;
    return down > maxUnavailable
      ? `${down} nodes would be unavailable, but maxUnavailable is ${maxUnavailable}`
      : undefined;
  }
}

/**
 * The controller may take down one desired pod at a time. With Parallel, lower ordinals may be down for unrelated
 * reasons.
 */
export class StatefulJudge implements Judge {
  readonly #deleted = new Set<string>();
  readonly #isParallel: boolean;

  constructor(
    private readonly owner: KubeObject,
    private readonly pods: readonly Pod[],
  ) {
    this.#isParallel = owner['spec'].podManagementPolicy === 'Parallel';
  }

  create({ metadata }: Pod): string | undefined {
    const ordinal = ordinalOf(metadata.name);
    const { replicas } = this.owner['spec'];
    if (ordinal >= replicas) return `${replicas} are wanted`;
    return this.#isParallel ? undefined : this.#downAmong(0, ordinal);
  }

  remove(pod: Pod): string | undefined {
    const { replicas, updateStrategy } = this.owner['spec'];
    const ordinal = ordinalOf(pod.metadata.name);
    this.#deleted.add(pod.metadata.uid);
    if (!isAvailable(pod) || (ordinal >= replicas && this.#isParallel)) return undefined;
    const { partition = 0 } = updateStrategy?.rollingUpdate ?? {};
    if (ordinal < Math.min(partition, replicas)) return `it is below the partition ${partition}`;
    return this.#downAmong(this.#isParallel ? ordinal + 1 : 0, replicas, ordinal);
  }

  #downAmong(first: number, end: number, leftOut?: number): string | undefined {
    for (let other = first; other < end; other++) {
      const one = this.pods.find(({ metadata }) => metadata.name === `${this.owner.metadata.name}-${other}`);
      if (other !== leftOut && (!isAvailable(one) || this.#deleted.has(one!.metadata.uid)))
        return `${this.owner.metadata.name}-${other} is down already`;
    }
    return undefined;
  }
}

const ordinalOf = (name: string): number => Number(name.split('-').at(-1));
