/**
 * One change to one object, as caches, views and watches receive it. Revisions, rather than delivery, establish the
 * order and completeness of changes.
 */
import type { Selectables } from '../snapshots/snapshot-store.js';
import type { CacheEntry } from './resource-cache.js';

export interface ChangeEvent {
  readonly kind: 'added' | 'modified' | 'deleted' | 'marker';
  readonly storeGeneration: number;
  readonly revision: number;
  readonly key: string;
  /**
   * The object after the change. For `deleted`, it is the last state with the deletion's resourceVersion. Undefined for
   * markers.
   */
  readonly entry: CacheEntry | undefined;
  /** Labels and selectable fields before the change. */
  readonly previous: Selectables | undefined;
}
