/**
 * The definition of a pod controller: a few properties of its kind and one pure decision function. `WorkloadController`
 * does the rest.
 */
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import type { ControllerContext } from '../../../runtime/reconcile/controller.js';
import type { View, ViewSpec } from '../../../runtime/views/view.js';
import type { LabelSelector } from '../../../schemas/meta/label-selector.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import type { PullPlan } from './image-pulls/pull-plan.js';
import type { ObjectWrite } from './object-write.js';
import type { Ownable } from './ownership.js';
import type { PodDraft } from './pod-draft.js';
import type { PodEventMessages, EventText } from './pod-event-messages.js';
import type { PodItem } from '../pod-view.js';

/** `O` is the owner kind, `M` the additional data gathered for `decide`, and `P` the projection of a pod. */
export interface Workload<O extends KubeObject, M extends object = object, P extends PodItem = PodItem> {
  /** The controller's name in Kubernetes, such as `replicaset-controller`. */
  readonly name: string;
  /** The source component of its events, if that differs from `name`. */
  readonly component?: string;
  /** Created by `workloadsView`. */
  readonly owners: ViewSpec<O>;
  /** `podsView`, or a view from `podsViewOf` with additional fields for this kind's pods. */
  readonly pods: ViewSpec<P>;
  /** Needed if the kind's selector is not an apps/v1-style `spec.selector`. */
  readonly selectorOf?: (owner: O) => LabelSelector | undefined;
  /** An additional condition, besides the selector, for a pod to belong to the owner. */
  readonly isMember?: (owner: O, pod: Ownable) => boolean;
  /**
   * Whether finished pods are about to be counted. A previous controller on another host may have just counted them,
   * and the owner's view can show that before the pods' view does. If true, the pod view is brought up to date and the
   * pods are read again.
   */
  readonly isCountingOutcomes?: (owner: O, pods: readonly P[]) => boolean;
  /** The debounce delay for an owner with this many pods. No delay if absent. Spec changes are never delayed. */
  readonly batchingDelayMs?: (pods: number) => number;
  /** A finalizer that pods have from creation or adoption until release, so that none is deleted unobserved. */
  readonly finalizer?: string;
  /** Messages for pod events, if they differ from a ReplicaSet's. */
  readonly eventMessages?: PodEventMessages;
  /** Whether to skip the owner and its pods, because it is finished or managed by another controller. */
  readonly isIgnored?: (owner: O) => boolean;
  /** Whether no controller has reconciled the owner yet. Such owners are logged at startup. */
  readonly isUntouched?: (owner: O) => boolean;
  /** Opens the additional views that `decide` needs, and watches those whose changes affect owners. */
  open(context: ControllerContext, owners: View<O>): Promise<Gather<O, M, P>>;
  /** Must be pure. */
  decide(seen: WorkloadObservation<O, P> & M): Plan<O>;
}

export interface WorkloadObservation<O, P extends PodItem = PodItem> {
  readonly owner: O;
  /** The pods that the owner controls, including finished and terminating ones. */
  readonly pods: readonly P[];
  /** Milliseconds since the epoch, like all times here. */
  readonly nowMs: number;
}

/**
 * Collects the additional data that `decide` needs for one owner. It uses views, and a fenced read (`client.read`)
 * before acting on an object's absence. Returns undefined if it had to write first. The owner is then reconciled again
 * once the views have that write.
 */
export type Gather<O, M, P extends PodItem = PodItem> = (
  seen: WorkloadObservation<O, P>,
  client: ResourceClient,
) => M | undefined | Promise<M | undefined>;

export interface Plan<O extends KubeObject> {
  /** Applied in order. The first failure stops the rest, and the owner is retried after a delay. */
  readonly steps?: readonly Step[];
  /**
   * Computes the status from the observed state and the failure of a step, if any. It is written after the steps, and
   * only if it has changed.
   */
  readonly status: (failure?: Failure) => O['status'];
  /** When the decision will change through the passage of time alone. */
  readonly requeueAtMs?: number | undefined;
}

/** Returns the earliest of the defined times, for `requeueAtMs`. */
export function soonest(timesMs: readonly (number | undefined)[]): number | undefined {
  const known = timesMs.filter((ms) => ms !== undefined);
  return known.length > 0 ? Math.min(...known) : undefined;
}

export type Step =
  /** Creates pods with slow start. */
  | { readonly create: readonly PodDraft[] }
  | { readonly remove: readonly PodItem[] }
  /** Other writes, including pod patches. `failed` builds the event to record if one fails. */
  | { readonly write: readonly ObjectWrite[]; readonly failed?: (reason: string) => EventText }
  /** Requests the new images from the nodes of outdated pods, and withdraws obsolete requests. */
  | { readonly pulls: PullPlan }
  /** Records an event on the owner. */
  | { readonly event: EventText };

export interface Failure {
  readonly reason: 'FailedCreate' | 'FailedDelete' | 'FailedWrite';
  readonly message: string;
}
