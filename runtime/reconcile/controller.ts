/** The controller interface: watches that map changes to keys, and a level-based reconcile function for each key. */
import type { ObjectKey } from '../../schemas/meta/object.js';
import type { ResourceClient } from '../writes/resource-client.js';
import type { Clock } from '../process/clock.js';
import type { Logger } from '../process/logger.js';
import type { View, ViewChange, Views } from '../views/view.js';
import type { ControllerEvents } from './controller-events.js';

/**
 * `done` waits until a change enqueues the key. `again` also enqueues it after a delay. A thrown error is retried with
 * backoff.
 */
export type Outcome = { readonly kind: 'done' } | { readonly kind: 'again'; readonly afterMs: number };

export const done: Outcome = { kind: 'done' };
export const again = (afterMs: number): Outcome => ({ kind: 'again', afterMs });

/** The dependencies of a running controller. Writes go through the client that is passed to `reconcile` instead. */
export interface ControllerContext {
  readonly views: Views;
  readonly events: ControllerEvents;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Enqueues a key, after `afterMs` if given. Duplicates are merged. */
  readonly enqueue: (key: ObjectKey, afterMs?: number) => void;
  /**
   * Enqueues keys when a view changes. `keys` maps an item to the affected keys, and is called for both the old and the
   * new state. It is also called once for each item that is already in the view.
   */
  readonly watch: <P>(view: View<P>, keys: (item: P, key: ObjectKey) => Iterable<ObjectKey>) => void;
  /**
   * Like `watch`, for views whose changes are mostly irrelevant, such as nodes. `keys` receives both states to compare,
   * and is not called for the items that are already in the view.
   */
  readonly watchChanges: <P>(view: View<P>, keys: (change: ViewChange<P>) => Iterable<ObjectKey>) => void;
}

export interface Controller {
  /**
   * The name that Kubernetes uses, e.g. `deployment-controller`. The controller writes as
   * `system:serviceaccount:kube-system:<name>`.
   */
  readonly name: string;
  /** The source component of its events. Defaults to `name`. */
  readonly component?: string;
  /**
   * Controllers and actors with the same home run on the same host. A controller that opens a view that parses pods
   * must use `podsHome` (runtime/shards/ranking.ts). A controller with several shards ignores its home.
   */
  readonly home?: string;
  /**
   * The number of keys reconciled concurrently. While slow keys occupy all of these workers, other namespaces get up to
   * as many again, unless it is 1.
   */
  readonly concurrency: number;
  /** Opens views and calls `context.watch`. Called once per instance, before any reconcile. */
  start(context: ControllerContext): Promise<void>;
  /**
   * Reconciles one key from the current state of the views. `client` records the revisions that this run commits, and
   * the key runs again only when the views contain them. After the controller has stopped, the client's requests no
   * longer return, which stops the run.
   */
  reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome>;
  stop?(): void;
}
