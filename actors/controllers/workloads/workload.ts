/** What a controller of pods is made of: a few facts about its kind, and one pure decision. `WorkloadController` does the rest. */
import type { ResourceClient } from '../../../runtime/admission/resource-client.js';
import type { ControllerContext } from '../../../runtime/reconcile/controller.js';
import type { View, ViewSpec } from '../../../runtime/views/view.js';
import type { LabelSelector } from '../../../schemas/meta/label-selector.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import type { ObjectWrite } from './object-write.js';
import type { Ownable } from './ownership.js';
import type { PodDraft } from './pod-draft.js';
import type { PodWords, Told } from './pod-words.js';
import type { PodItem } from './pod-view.js';

/** `O` is the kind of the owners of pods; `M` is what is gathered beside an owner and its pods; `P` is what is kept of a pod. */
export interface Workload<O extends KubeObject, M extends object = object, P extends PodItem = PodItem> {
  /** As in Kubernetes: `replicaset-controller`. */
  readonly name: string;
  /** What its events are recorded as, where that isn't its name. */
  readonly component?: string;
  /** Made by `workloadsView`. */
  readonly owners: ViewSpec<O>;
  /** `podsView`, or one by `podsViewOf` that keeps more of the pods of this kind alone. */
  readonly pods: ViewSpec<P>;
  /** Where the kind has another selector than `spec.selector` of apps/v1. */
  readonly selectorOf?: (owner: O) => LabelSelector | undefined;
  /** What a pod must fulfil beside the selector to belong to the owner. */
  readonly isMember?: (owner: O, pod: Ownable) => boolean;
  /**
   * Whether some pods' ends are about to be counted. The controller that ran before on another host may have counted them a moment ago, and the owner tells of that before the pods do: so
   * these are looked at once more when the view holds whatever came before the owner.
   */
  readonly countsEnds?: (owner: O, pods: readonly P[]) => boolean;
  /** How long changes are gathered before the next look at an owner of so many pods; not at all where absent. What changes its spec acts at once. */
  readonly gatheringMs?: (pods: number) => number;
  /** Its pods have it from their creation or adoption until they are released, so that none goes unseen. */
  readonly finalizer?: string;
  /** How its events tell of pods, where other words than a ReplicaSet's are usual. */
  readonly words?: PodWords;
  /** Whether nothing is done for the owner, nor to its pods: it is finished, or somebody else looks after it. */
  readonly isLeftAlone?: (owner: O) => boolean;
  /** Whether no controller has looked at the owner yet, for a kind that earlier versions only stored: the log tells of those that are there at start. */
  readonly isUntouched?: (owner: O) => boolean;
  /** Opens the views that `decide` needs beside the owner and its pods, and watches those whose changes concern owners. */
  open(context: ControllerContext, owners: View<O>): Promise<Gather<O, M, P>>;
  /** Pure. */
  decide(seen: Seen<O, P> & M): Plan<O>;
}

export interface Seen<O, P extends PodItem = PodItem> {
  readonly owner: O;
  /** Those that the owner controls, also finished ones and those that are being deleted. */
  readonly pods: readonly P[];
  /** Since 1970, as all times here. */
  readonly nowMs: number;
}

/**
 * Looks up what else `decide` needs for one owner: in views, or by a fenced read (`client.read`) where something seems absent and that is acted on. Undefined if it had to write
 * first: then the owner is looked at again as soon as the views have it.
 */
export type Gather<O, M, P extends PodItem = PodItem> = (
  seen: Seen<O, P>,
  client: ResourceClient,
) => M | undefined | Promise<M | undefined>;

export interface Plan<O extends KubeObject> {
  /** Carried out in this order. The first that fails ends them, and the owner is looked at again after a while. */
  readonly steps?: readonly Step[];
  /** As what is seen makes it; with the failure, if a step failed. It is written after the steps, and only if it differs. */
  readonly status: (failure?: Failure) => O['status'];
  /** When time alone will change the decision. */
  readonly againAtMs?: number | undefined;
}

/** The first of the times at which something changes, for `againAtMs`. */
export function soonest(timesMs: readonly (number | undefined)[]): number | undefined {
  const known = timesMs.filter((ms) => ms !== undefined);
  return known.length > 0 ? Math.min(...known) : undefined;
}

export type Step =
  /** One after the other at first, then ever more at once. */
  | { readonly create: readonly PodDraft[] }
  | { readonly remove: readonly PodItem[] }
  /** Patches of pods, too. `failed`: the event that tells why it went wrong. */
  | { readonly write: readonly ObjectWrite[]; readonly failed?: (why: string) => Told }
  /** An event about the owner. */
  | { readonly tell: Told };

export interface Failure {
  readonly reason: 'FailedCreate' | 'FailedDelete' | 'FailedWrite';
  readonly message: string;
}
