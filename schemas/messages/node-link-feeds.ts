/**
 * Node feeds distribute cluster-wide state that every agent may read. Each change is one message on a subject that all
 * agents subscribe to (`nodes.<name>`), regardless of their number. An agent holds a copy of each feed that it uses: it
 * starts from a snapshot and applies differences. A position identifies a copy's contents. Each difference names the
 * position that it follows, and each heartbeat reports the agent's position, so an agent that missed a change is
 * detected and sent a snapshot. A node in a site gets a filtered view on its own subject instead.
 *
 * To add a feed, declare it here and subscribe to it in the agent. See actors/node-links/README.md for the steps.
 */
import type { KubeObject } from '../meta/object.js';

/** A feed as agents refer to it. A feed without `project` is sent to each node individually, on `down.<node>`. */
export type FeedName<Item> = Pick<NodeFeed<Item>, 'name'> & Partial<NodeFeed<Item>>;

/** The changes since position `after`. Items are identified by their objects' keys. */
export interface FeedDifference<Item = unknown> {
  readonly kind: 'difference';
  /** The feed's name, if the subject does not identify it. */
  readonly feed?: string;
  readonly after: string;
  readonly position: string;
  readonly changed: readonly (readonly [key: string, item: Item])[];
  readonly gone: readonly string[];
}

/** One page of a feed's complete contents. */
export interface FeedSnapshot<Item = unknown> {
  readonly kind: 'snapshot';
  readonly feed: string;
  /** Only copies at these positions apply the snapshot. Other copies are newer or have already been resynchronized. */
  readonly replaces: readonly string[];
  readonly position: string;
  /** Zero-based. */
  readonly page: number;
  readonly pages: number;
  readonly items: readonly (readonly [key: string, item: Item])[];
}

/** The position of a copy that has not received anything yet. */
export const INITIAL_POSITION = '';

/** Every node receives the feed, so it must not contain data that only some nodes may read. */
export interface NodeFeed<Item> {
  /**
   * The last token of the feed's subject. Use a new name when the item format changes, because hosts of two versions
   * serve the feed during an upgrade.
   */
  readonly name: string;
  /** The resource type that the feed is derived from. */
  readonly type: string;
  /** The type is a custom resource, whose CRD can be created or deleted at any time. */
  readonly isCustom?: true;
  /** A pure function that returns what agents need of an object as plain JSON, or undefined to omit the object. */
  project(object: KubeObject): Item | undefined;
}
