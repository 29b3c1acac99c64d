/** The members of one pod set that policies refer to, updated incrementally as pods change. */
import type { Labels } from '../../../schemas/meta/label-selector.js';
import { elementsOf, type PodSet, type PolicyPod } from '../../../networking/policies/pod-sets.js';

export type NamespaceLabels = (namespace: string) => Labels | undefined;

export class SetMembers {
  /** Pods per element. An address may move to a new pod before the old pod's removal is observed. */
  #counts: Map<string, number>;
  #before = new Map<string, boolean>();

  constructor(
    private readonly set: PodSet,
    pods: Iterable<PolicyPod>,
    private readonly labelsOf: NamespaceLabels,
  ) {
    this.#counts = this.#counted(pods);
  }

  get elements(): Iterable<string> {
    return this.#counts.keys();
  }

  /** Returns the changes since the last `settle`. */
  changes(): { readonly added: readonly string[]; readonly gone: readonly string[] } {
    const different = [...this.#before].filter(([element, wasPresent]) => wasPresent !== this.#counts.has(element));
    return {
      added: different.filter(([, wasPresent]) => !wasPresent).map(([element]) => element),
      gone: different.filter(([, wasPresent]) => wasPresent).map(([element]) => element),
    };
  }

  /** Returns the changes since the last `settle` of the set that this one replaces. */
  changesFrom(former: SetMembers): ReturnType<SetMembers['changes']> {
    const wasPresent = (element: string) => former.#before.get(element) ?? former.#counts.has(element);
    const known = new Set([...former.elements, ...former.#before.keys()]);
    return {
      added: [...this.elements].filter((element) => !wasPresent(element)),
      gone: [...known].filter((element) => wasPresent(element) && !this.#counts.has(element)),
    };
  }

  settle(): void {
    if (this.#before.size > 0) this.#before = new Map();
  }

  podChanged(before: PolicyPod | undefined, after: PolicyPod | undefined): void {
    for (const element of after ? this.#elementsOf(after) : []) this.#count(element, 1);
    for (const element of before ? this.#elementsOf(before) : []) this.#count(element, -1);
  }

  /** Recomputes the set after a namespace's labels have changed. */
  recount(pods: Iterable<PolicyPod>): void {
    const counts = this.#counted(pods);
    for (const element of [...counts.keys(), ...this.#counts.keys()]) this.#recordPrevious(element);
    this.#counts = counts;
  }

  #counted(pods: Iterable<PolicyPod>): Map<string, number> {
    const counts = new Map<string, number>();
    for (const pod of pods)
      for (const element of this.#elementsOf(pod)) counts.set(element, (counts.get(element) ?? 0) + 1);
    return counts;
  }

  #elementsOf(pod: PolicyPod): readonly string[] {
    return elementsOf(this.set, pod, this.labelsOf(pod.namespace));
  }

  #count(element: string, difference: number): void {
    this.#recordPrevious(element);
    const count = (this.#counts.get(element) ?? 0) + difference;
    if (count > 0) this.#counts.set(element, count);
    else this.#counts.delete(element);
  }

  #recordPrevious(element: string): void {
    if (!this.#before.has(element)) this.#before.set(element, this.#counts.has(element));
  }
}
