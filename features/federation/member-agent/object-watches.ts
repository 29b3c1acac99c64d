/** Notices changes of the agent's objects, and of their unschedulable pods. A kind is watched from its first use. */
import { MANAGED_LABEL } from '../../../schemas/federation/work.js';
import { type Labels, matchesSelector, type SelectorInput } from '../../../schemas/meta/label-selector.js';
import type { KubeObject, ObjectKey, Pod } from '../../../schemas/meta/object.js';
import { ownerOf } from './managed-object.js';
import type { MemberApi, ObjectKind, ObjectListener, Selection } from './member-api.js';

interface PodSelection {
  readonly namespace: string | undefined;
  readonly selector: SelectorInput;
}

interface StuckPod {
  readonly namespace: string | undefined;
  readonly labels: Labels | undefined;
}

const selects = ({ namespace, selector }: PodSelection, pod: StuckPod | undefined): boolean =>
  pod !== undefined && pod.namespace === namespace && matchesSelector(selector, pod.labels);

const isUnschedulable = ({ metadata, spec, status }: Pod): boolean =>
  !spec.nodeName &&
  !metadata.deletionTimestamp &&
  (status?.conditions ?? []).some(({ type, reason }) => type === 'PodScheduled' && reason === 'Unschedulable');

export class ObjectWatches {
  readonly #watches = new Map<string, Promise<boolean>>();
  readonly #selections = new Map<string, PodSelection>();
  readonly #stuck = new Map<ObjectKey, StuckPod>();

  /** `onChange` receives the object's new state, unless it was deleted or only its pods have changed. */
  constructor(
    private readonly api: MemberApi,
    private readonly signal: AbortSignal,
    private readonly onChange: (work: string, object?: KubeObject) => void,
  ) {}

  /** Resolves with false if the kind cannot be watched, as when RBAC confines the agent to some namespaces. */
  watch({ apiVersion, kind }: ObjectKind): Promise<boolean> {
    const owners = new Map<ObjectKey, string>();
    return this.#ensure({ apiVersion, kind, label: MANAGED_LABEL }, (key, object) => {
      const [before, after] = [owners.get(key), ownerOf(object)];
      if (after === undefined) owners.delete(key);
      else owners.set(key, after);
      if (before !== undefined && before !== after) this.onChange(before);
      if (after !== undefined) this.onChange(after, object);
    });
  }

  /** Also reports the Work whenever the count may have changed. */
  async countUnschedulable(work: string, object: KubeObject | undefined): Promise<number> {
    const selector = object?.spec?.template && (object.spec.selector as SelectorInput | undefined);
    if (!selector?.matchLabels && !selector?.matchExpressions) {
      this.forget(work);
      return 0;
    }
    const selection = { namespace: object!.metadata.namespace, selector };
    this.#selections.set(work, selection);
    await this.#ensure({ apiVersion: 'v1', kind: 'Pod', fieldSelector: 'spec.nodeName=' }, (key, pod) =>
      this.#handlePod(key, pod as Pod | undefined),
    );
    return [...this.#stuck.values()].filter((pod) => selects(selection, pod)).length;
  }

  forget(work: string): void {
    this.#selections.delete(work);
  }

  #handlePod(key: ObjectKey, pod: Pod | undefined): void {
    const before = this.#stuck.get(key);
    const after =
      pod && isUnschedulable(pod) ? { namespace: pod.metadata.namespace, labels: pod.metadata.labels } : undefined;
    if (after) this.#stuck.set(key, after);
    else if (!this.#stuck.delete(key)) return;
    for (const [work, selection] of this.#selections)
      if (selects(selection, before) !== selects(selection, after)) this.onChange(work);
  }

  #ensure(selection: Selection, listener: ObjectListener): Promise<boolean> {
    const id = JSON.stringify(selection);
    let watching = this.#watches.get(id);
    watching ??= this.api.watch(selection, listener, this.signal).then(
      () => true,
      () => !this.#watches.delete(id),
    );
    this.#watches.set(id, watching);
    return watching;
  }
}
