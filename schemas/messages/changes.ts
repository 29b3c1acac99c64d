/**
 * Change events that hosts publish to all readers of a type. They are only hints: revisions provide ordering and reveal
 * gaps, and lost events are read from the type's change log.
 */
import type { TraceParents } from './traces.js';

interface Selectables {
  readonly labels?: Readonly<Record<string, string>>;
  readonly fields?: Readonly<Record<string, string>>;
}

/**
 * One host's commits to one type, in revision order. The revisions may have gaps, because other hosts also commit to
 * the type.
 */
export interface ChangesMessage {
  readonly type: string;
  readonly storeGeneration: number;
  readonly first: number;
  readonly last: number;
  readonly entries: readonly ChangeEntry[];
  /** The spans of the commits that are traced. */
  readonly traceParents?: TraceParents;
}

export interface ChangeEntry {
  readonly revision: number;
  readonly kind: 'put' | 'delete' | 'marker';
  /** Absent for markers. */
  readonly key?: string;
  /**
   * The object in canonical form, without resourceVersion; for a delete, its last state. Absent for markers, and if too
   * large for the bus, in which case readers fetch it from the log.
   */
  readonly bytes?: Uint8Array;
  /**
   * The uid of the object in `bytes`. Readers index it together with `selectables`, so that they need not parse the
   * object.
   */
  readonly uid?: string;
  /** The object's labels and selectable fields. Readers already have the previous values. */
  readonly selectables?: Selectables;
  /** The key's previous revision; 0 for a create. */
  readonly previousRevision: number;
}

/**
 * The same commits for readers that need only metadata (runtime/views/metadata-feed.ts). Tuples, because field names
 * would double its size.
 */
export type MetadataMessage = readonly [storeGeneration: number, entries: readonly MetadataEntry[]];

/** A marker, an object that is sent whole, or a stub. `ties` is JSON text with the stub's optional fields. */
export type MetadataEntry =
  | readonly [revision: number]
  | readonly [revision: number, isDelete: boolean, key: string, bytes: Uint8Array]
  | readonly [revision: number, isDelete: boolean, key: string, uid: string, ties: string];

/** One host's commits to a type, for a reader that follows only some routes (runtime/views/pod-routes.ts). */
export interface RoutedMessage {
  readonly type: string;
  readonly storeGeneration: number;
  /** The routes that the reader announced. */
  readonly routes: string;
  readonly entries: readonly ChangeEntry[];
  /** The revisions of the commits that are on none of these routes. */
  readonly skipped: readonly number[];
  readonly traceParents?: TraceParents;
}

/** The newest revisions of some types, as just read from the store. */
export interface HeadsMessage {
  readonly heads: readonly Head[];
}

export interface Head {
  readonly type: string;
  readonly storeGeneration: number;
  readonly revision: number;
}

/** Requests a store generation bump for types whose current generation was created on a different store instance. */
export interface GenerationBumpMessage {
  readonly types: readonly string[];
  /**
   * The highest store generation that the sender has seen. The new generation must exceed it, even if the store and all
   * hosts have lost it.
   */
  readonly storeGeneration: number;
}
