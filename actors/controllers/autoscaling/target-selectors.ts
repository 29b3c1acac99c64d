/**
 * Tracks the pod selector of each autoscaler evaluated so far. Two autoscalers that select the same pods would work
 * against each other.
 */
import type { View } from '../../../runtime/views/view.js';
import { compileLabelSelector, type LabelPredicate } from '../../../schemas/meta/label-selector.js';
import type { ObjectKey } from '../../../schemas/meta/object.js';
import { messageOf } from '../write-errors.js';
import { type MeteredPod, labelIndexKey } from './metered-pod.js';

interface Selecting {
  readonly text: string;
  /** An index key under which all selected pods are found. */
  readonly place: string;
  readonly matches: LabelPredicate;
}

/** Matches a selector's first equality requirement. */
const EQUALITY = /(?:^|,)([^=!<>(),\s]+)=([^=!<>(),\s]*)(?=,|$)/;

export class TargetSelectors {
  readonly #known = new Map<ObjectKey, Selecting>();
  readonly #byPlace = new Map<string, Set<ObjectKey>>();

  /** Returns the selected pods, or an error message: a custom resource's selector can be any string. */
  select(autoscaler: ObjectKey, namespace: string, text: string, pods: View<MeteredPod>): MeteredPod[] | string {
    let selecting: Selecting;
    try {
      selecting = this.#learn(autoscaler, namespace, text);
    } catch (error) {
      this.forget(autoscaler);
      return `couldn't convert selector into a corresponding internal selector object: ${messageOf(error)}`;
    }
    const { place, matches } = selecting;
    const found: MeteredPod[] = [];
    for (const pod of pods.by('place', place)) if (matches(pod.labels)) found.push(pod);
    return found;
  }

  /** The autoscalers whose targets select one of the pods. */
  of(pods: readonly MeteredPod[]): ReadonlySet<ObjectKey> {
    const found = new Set<ObjectKey>();
    for (const { namespace, labels = {} } of pods) {
      const indexKeys = Object.entries(labels).map(([label, value]) => labelIndexKey(namespace, label, value));
      for (const indexKey of [labelIndexKey(namespace), ...indexKeys])
        for (const key of this.#byPlace.get(indexKey) ?? []) if (this.#known.get(key)?.matches(labels)) found.add(key);
    }
    return found;
  }

  forget(autoscaler: ObjectKey): void {
    const indexKey = this.#known.get(autoscaler)?.place ?? '';
    this.#known.delete(autoscaler);
    const keys = this.#byPlace.get(indexKey);
    keys?.delete(autoscaler);
    if (keys?.size === 0) this.#byPlace.delete(indexKey);
  }

  #learn(autoscaler: ObjectKey, namespace: string, text: string): Selecting {
    const known = this.#known.get(autoscaler);
    if (known?.text === text) return known;
    const [, label, value] = EQUALITY.exec(text) ?? [];
    const selecting = { text, place: labelIndexKey(namespace, label, value), matches: compileLabelSelector(text) };
    this.forget(autoscaler);
    this.#known.set(autoscaler, selecting);
    const keys = this.#byPlace.get(selecting.place) ?? new Set();
    this.#byPlace.set(selecting.place, keys.add(autoscaler));
    return selecting;
  }
}
