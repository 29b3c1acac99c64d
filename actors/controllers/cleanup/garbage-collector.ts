/**
 * Deletes objects whose owners are gone: https://kubernetes.io/docs/concepts/architecture/garbage-collection/. Keys are
 * `<type>|<key>`. An owner's absence is always confirmed by a fenced read, never inferred from a view.
 */
import type { KindDefinition } from '../../../schemas/kinds/kind.js';
import type { ObjectKey, OwnerReference, OwnershipInfo } from '../../../schemas/meta/object.js';
import type { KindCatalog } from '../../../runtime/kinds/kind-catalog.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { type Controller, type ControllerContext, done, type Outcome } from '../../../runtime/reconcile/controller.js';
import { podsHome } from '../../../runtime/shards/ranking.js';
import type { View } from '../../../runtime/views/view.js';
import { inBatches } from '../in-batches.js';
import { objectsView } from '../object-view.js';
import {
  blocksOwnerDeletion,
  FOREGROUND,
  hasFinalizer,
  isIrrelevantChange,
  needsCollection,
  isTerminating,
  ORPHAN,
  policyOf,
} from './ownership.js';
import { deleteIfUnchanged, type Dependent, dropFinalizer, dropOwners, unblockOwners } from './dependent-writes.js';
import { OwnerStates } from './owner-states.js';
import { assertReadable } from '../../../runtime/views/unreadable.js';
import { MisplacedOwners } from './misplaced-owners.js';

/** All types except Events, which neither own nor are owned. */
const isCollected = ({ type }: KindDefinition): boolean => type !== 'events';

/** Used instead of an object key to signal that a type has no view yet. */
const NO_KEY = '';
const UNCLEAR_MAX = 10_000;

const queueKey = (type: string, key: ObjectKey): string => `${type}|${key}`;

export class GarbageCollector implements Controller {
  readonly name = 'generic-garbage-collector';
  readonly home = podsHome;
  readonly concurrency = 64;
  readonly #views = new Map<string, View<OwnershipInfo>>();
  readonly #states: OwnerStates;
  readonly #misplaced: MisplacedOwners;
  #context!: ControllerContext;

  /** Keys of objects with an unresolvable owner. They are retried when a new type is defined. */
  readonly #unresolved = new Set<string>();
  #unsubscribe = () => {};
  /** Owners may have been deleted before their type had a view, so all objects need a check when it opens. */
  #hasLateViews = false;

  constructor(private readonly kinds: KindCatalog) {
    this.#states = new OwnerStates(kinds, (type) => this.#views.get(type));
    this.#misplaced = new MisplacedOwners(kinds, (type) => this.#views.get(type));
  }

  async start(context: ControllerContext): Promise<void> {
    this.#context = context;
    this.#unsubscribe = this.kinds.onChange((type, before) => this.#redefined(type, before?.stored));
    await this.#openAll().catch((error: unknown) => this.#openLater(error));
  }

  stop(): void {
    this.#unsubscribe();
  }

  /** The types of a store server that is down must not keep the others from being collected. */
  #openLater(error: unknown): void {
    if (this.#views.size === 0) throw error;
    this.#hasLateViews = true;
    this.#enqueue('', NO_KEY);
  }

  /** Opens a view of every known type that has none yet. */
  async #openAll(): Promise<void> {
    const missing = this.kinds.stored.filter((kind) => isCollected(kind) && !this.#views.has(kind.type));
    const opening = missing.map(({ type }) => this.#open(type));
    await Promise.allSettled(opening); // Without the views of their owners, all dependents would need a check.
    const opened = missing.map(({ type }) => type).filter((type) => this.#views.has(type));
    for (const type of this.#hasLateViews && opened.length > 0 ? this.#views.keys() : opened)
      for (const [key, item] of this.#views.get(type)?.all() ?? [])
        if (this.#needsCheck(item)) this.#enqueue(type, key);
    await Promise.all(opening);
    this.#hasLateViews = false;
  }

  async #open(type: string): Promise<void> {
    const view = await this.#context.views.of(objectsView(type));
    if (this.#views.get(type) === view) return;
    this.#views.set(type, view);
    this.#context.watchChanges(view, ({ before, after }) => {
      this.#changed(type, before, after);
      return [];
    });
  }

  #redefined(type: string, before: KindDefinition | undefined): void {
    if (!this.kinds.byType(type)) {
      this.#views.delete(type);
      if (before) this.#states.markDeleted(before);
    } else if (!before) {
      this.#enqueue(type, NO_KEY);
      for (const key of this.#unresolved) this.#context.enqueue(key);
      this.#unresolved.clear();
    }
  }

  #changed(type: string, before: OwnershipInfo | undefined, after: OwnershipInfo | undefined): void {
    if (before && before.uid !== after?.uid) {
      this.#misplaced.noteDeleted(before.uid, this.#context.clock.monotonic());
      for (const { type: other, item } of this.#dependentsOf(before.uid)) this.#enqueue(other, item.key);
      this.#enqueueOwners(before);
    }
    if (!after) return;
    if (before && isIrrelevantChange(before, after)) return;
    if (this.#needsCheck(after)) this.#enqueue(type, after.key);
    // An owner may have been waiting for this dependent.
    if (before) this.#enqueueOwners(before);
    // The object has entered foreground deletion, so its dependents must be deleted.
    if (isTerminating(after) && !(before && isTerminating(before)) && hasFinalizer(after, FOREGROUND)) {
      for (const { type: other, item } of this.#dependentsOf(after.uid)) this.#enqueue(other, item.key);
    }
  }

  /** Skips objects whose owners all exist. Deleting an owner enqueues its dependents again. */
  #needsCheck(item: OwnershipInfo): boolean {
    return needsCollection(item) && (isTerminating(item) || !this.#states.allExistInViews(item));
  }

  #enqueue(type: string, key: ObjectKey): void {
    this.#context.enqueue(queueKey(type, key));
  }

  #enqueueOwners({ ownerReferences, namespace }: OwnershipInfo): void {
    for (const owner of ownerReferences ?? []) {
      const address = this.#states.addressOf(owner, namespace);
      if (address) this.#enqueue(address.type, address.key);
    }
  }

  *#dependentsOf(uid: string): IterableIterator<Dependent> {
    for (const [type, view] of this.#views) for (const item of view.by('owner', uid)) yield { type, item };
  }

  async reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    const [type = '', objectKey = ''] = key.split('|');
    if (objectKey === NO_KEY) {
      await this.#openAll();
      return done;
    }
    const item = this.#views.get(type)?.get(objectKey);
    if (!item) return done;
    const { ownerReferences: owners } = item;
    if (isTerminating(item)) {
      if (hasFinalizer(item, ORPHAN)) await this.#orphan({ type, item }, client);
      else if (hasFinalizer(item, FOREGROUND)) await this.#awaitDependents({ type, item }, client);
    } else if (owners?.length) await this.#checkOwners({ type, item }, owners, client);
    return done;
  }

  // Terminating owners.

  /** Brings all views up to date, then opens views for any types that were defined in the meantime. */
  async #allFresh(owner: Dependent): Promise<void> {
    await Promise.all([...this.#views.values()].map((view) => view.fresh()));
    await this.#openAll();
    // An overlooked dependent would be collected after the owner, even if it was to be orphaned.
    for (const view of this.#views.values()) assertReadable(view, owner.item.namespace);
  }

  /** Removes the owner's reference from all dependents, then removes its orphan finalizer. */
  async #orphan(owner: Dependent, client: ResourceClient): Promise<void> {
    await this.#allFresh(owner);
    const lost = new Set([owner.item.uid]);
    await inBatches([...this.#dependentsOf(owner.item.uid)], (dependent) => dropOwners(client, dependent, lost));
    await dropFinalizer(client, owner, ORPHAN);
  }

  /** Removes the owner's foreground finalizer once no blocking dependent is left. */
  async #awaitDependents(owner: Dependent, client: ResourceClient): Promise<void> {
    await this.#allFresh(owner);
    const { uid } = owner.item;
    const blocking = [...this.#dependentsOf(uid)].filter(({ item }) => blocksOwnerDeletion(item, uid));
    if (blocking.length === 0) await dropFinalizer(client, owner, FOREGROUND);
    else for (const { type, item } of blocking) if (!isTerminating(item)) this.#enqueue(type, item.key);
  }

  // Dependents.

  async #checkOwners(dependent: Dependent, owners: readonly OwnerReference[], client: ResourceClient): Promise<void> {
    const { type, item } = dependent;
    const states = await Promise.all(owners.map((owner) => this.#states.of(owner, item, client)));
    if (owners.some((owner) => !this.#states.addressOf(owner, item.namespace))) this.#recordUnresolved(type, item.key);
    for (const [i, owner] of owners.entries())
      if (states[i] === 'gone' || !item.namespace) this.#misplaced.report(dependent, owner, this.#context.events);
    const lost = new Set(owners.filter((_, i) => states[i] !== 'solid').map(({ uid }) => uid));
    if (lost.size === 0) return;
    if (states.includes('solid')) return dropOwners(client, dependent, lost);
    const own = [...this.#dependentsOf(item.uid)];
    const isWaitedFor = states.includes('waiting') && own.length > 0;
    if (isWaitedFor && isCycle(item, own)) await unblockOwners(client, dependent);
    const isDone = await deleteIfUnchanged(client, dependent, isWaitedFor ? 'Foreground' : policyOf(item));
    if (!isDone) this.#enqueue(type, item.key);
  }

  #recordUnresolved(type: string, key: string): void {
    if (this.#unresolved.size < UNCLEAR_MAX) this.#unresolved.add(queueKey(type, key));
  }
}

/**
 * Detects a possible ownership cycle: a dependent of the item is itself waiting in foreground deletion, and the item
 * blocks an owner. The two must not block each other.
 */
const isCycle = ({ ownerReferences = [] }: OwnershipInfo, dependents: readonly Dependent[]): boolean =>
  dependents.some(({ item }) => isTerminating(item) && hasFinalizer(item, FOREGROUND)) &&
  ownerReferences.some(({ blockOwnerDeletion }) => blockOwnerDeletion);
