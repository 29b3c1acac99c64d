/**
 * Tracks the pod selector of each autoscaler evaluated so far. Two autoscalers that select the same pods would work
 * against each other.
 */
import type { View } from '../../../runtime/views/view.js';
import { compileLabelSelector, type LabelPredicate } from '../../../schemas/meta/label-selector.js';
import type { ObjectKey } from '../../../schemas/meta/object.js';
import { messageOf } from '../write-errors.js';
import { labelIndexKey } from '../label-index.js';
import type { MeteredPod } from './metered-pod.js';

interface CompiledSelector {
  readonly text: string;
  /** An index key under which all selected pods are found. */
  readonly indexKey: string;
  readonly matches: LabelPredicate;
}

/** Matches a selector's first equality requirement. */
const EQUALITY = /(?:^|,)([^=!<>(),\s]+)=([^=!<>(),\s]*)(?=,|$)/;

export class TargetSelectors {
  readonly #selectors = new Map<ObjectKey, CompiledSelector>();
  readonly #byIndexKey = new Map<string, Set<ObjectKey>>();

  /** Returns the selected pods, or an error message: a custom resource's selector can be any string. */
  select(autoscaler: ObjectKey, namespace: string, text: string, pods: View<MeteredPod>): MeteredPod[] | string {
    let selector: CompiledSelector;
    try {
      selector = this.#compile(autoscaler, namespace, text);
    } catch (error) {
      this.forget(autoscaler);
      return `couldn't convert selector into a corresponding internal selector object: ${messageOf(error)}`;
    }
    const { indexKey, matches } = selector;
    const found: MeteredPod[] = [];
    for (const pod of pods.by('label', indexKey)) if (matches(pod.labels)) found.push(pod);
    return found;
  }

  /** The autoscalers whose targets select one of the pods. */
  autoscalersOf(pods: readonly MeteredPod[]): ReadonlySet<ObjectKey> {
    const found = new Set<ObjectKey>();
    for (const { namespace, labels = {} } of pods) {
      const indexKeys = Object.entries(labels).map(([label, value]) => labelIndexKey(namespace, label, value));
      for (const indexKey of [labelIndexKey(namespace), ...indexKeys])
        for (const key of this.#byIndexKey.get(indexKey) ?? [])
          if (this.#selectors.get(key)?.matches(labels)) found.add(key);
    }
    return found;
  }

  forget(autoscaler: ObjectKey): void {
    const indexKey = this.#selectors.get(autoscaler)?.indexKey ?? '';
    this.#selectors.delete(autoscaler);
    const keys = this.#byIndexKey.get(indexKey);
    keys?.delete(autoscaler);
    if (keys?.size === 0) this.#byIndexKey.delete(indexKey);
  }

  #compile(autoscaler: ObjectKey, namespace: string, text: string): CompiledSelector {
    const known = this.#selectors.get(autoscaler);
    if (known?.text === text) return known;
    const [, label, value] = EQUALITY.exec(text) ?? [];
    const selector = { text, indexKey: labelIndexKey(namespace, label, value), matches: compileLabelSelector(text) };
    this.forget(autoscaler);
    this.#selectors.set(autoscaler, selector);
    const keys = this.#byIndexKey.get(selector.indexKey) ?? new Set();
    this.#byIndexKey.set(selector.indexKey, keys.add(autoscaler));
    return selector;
  }
}
