/** Deletes a terminating namespace's contents, pods first (KEP-5080), and removes its finalizer once it is empty. */
import type { KindDefinition } from '../../../schemas/kinds/kind.js';
import { customResourceDefinition } from '../../../schemas/custom/custom-resource-definition.js';
import type { Condition, KubeObject, Namespace, ObjectKey, OwnershipInfo } from '../../../schemas/meta/object.js';
import { formatTime } from '../../../schemas/meta/time.js';
import type { KindCatalog } from '../../../runtime/kinds/kind-catalog.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import {
  again,
  type Controller,
  type ControllerContext,
  done,
  type Outcome,
} from '../../../runtime/reconcile/controller.js';
import { type NamespaceGuards, SWEEP_INTERVAL_MS } from '../../../runtime/reconcile/namespace-guards.js';
import { podsHome } from '../../../runtime/shards/ranking.js';
import type { View } from '../../../runtime/views/view.js';
import { inBatches } from '../in-batches.js';
import { namespaceConditions, type RemainingContent } from './namespace-conditions.js';
import { namespacesView } from './namespace-view.js';
import { objectsView } from '../object-view.js';
import type { RemoteContent } from './remote-content.js';
import { sweepGuards } from './sweep-guards.js';
import { TRACKING } from '../workloads/job/job-pod.js';
import { isFinished, type PodItem, podsView } from '../pod-view.js';
import { unlessGone } from '../write-errors.js';
import { findUnreadable } from '../../../runtime/views/unreadable.js';

const FINALIZER = 'kubernetes';
const RECHECK_MS = 500;
/** Retry interval while an aggregated API is unavailable. Another controller probes it, and it may never return. */
const UNAVAILABLE_MS = 5_000;
/** The key of the sweep of guards. No namespace has this name. */
const SWEEP = '(guards)';

/** How a type is named in the condition's message. */
const labelOf = ({ plural, group }: KindDefinition): string => `${plural}.${group}`;

const asError = (error: unknown): Error => (error instanceof Error ? error : new Error(String(error)));

/** The objects of one type in one namespace. */
interface Content {
  readonly items: readonly OwnershipInfo[];
  /** Why an object could not be read or deleted. */
  readonly failure: Error | undefined;
}

export class NamespaceController implements Controller {
  readonly name = 'namespace-controller';
  readonly home = podsHome;
  readonly concurrency = 10;
  /** The types whose guard has been closed, by namespace UID. */
  readonly #closed = new Map<string, Set<string>>();
  #context!: ControllerContext;
  #namespaces!: View<Namespace>;
  #definitions!: View<OwnershipInfo>;
  #pods!: View<PodItem>;

  constructor(
    private readonly guards: NamespaceGuards,
    private readonly kinds: KindCatalog,
    private readonly remote: Pick<RemoteContent, 'empty' | 'unavailable'>,
  ) {}

  async start(context: ControllerContext): Promise<void> {
    this.#context = context;
    this.#namespaces = await context.views.of(namespacesView);
    this.#definitions = await context.views.of(objectsView(customResourceDefinition.type));
    context.watch(this.#namespaces, (_, key) => [key]);
    context.watchChanges(this.#namespaces, ({ before, after }) => {
      if (before && before.metadata.uid !== after?.metadata.uid) this.#closed.delete(before.metadata.uid);
      return [];
    });
    context.enqueue(SWEEP, SWEEP_INTERVAL_MS);
    // The other types are deleted only after the last pod is gone.
    this.#pods = await context.views.of(podsView);
    context.watch(this.#pods, ({ namespace, terminating }) =>
      terminating && this.#isTerminating(namespace) ? [namespace] : [],
    );
  }

  #isTerminating(name: ObjectKey): boolean {
    return this.#namespaces.get(name)?.metadata.deletionTimestamp !== undefined;
  }

  async reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    if (key === SWEEP) {
      await sweepGuards(this.guards, this.kinds, this.#context);
      return again(SWEEP_INTERVAL_MS);
    }
    const namespace = this.#namespaces.get(key);
    if (!namespace?.metadata.deletionTimestamp || !namespace.spec?.finalizers?.includes(FINALIZER)) return done;
    await this.#definitions.fresh(); // New types may have been defined.
    const kinds = this.kinds.stored.filter(({ namespaced }) => namespaced);
    const isPod = ({ type }: KindDefinition) => type === 'pods';
    let remains = await this.#deleteContent(namespace, kinds.filter(isPod), client);
    if (!(await this.#waitsForPods(key))) remains = await this.#deleteContent(namespace, kinds, client);
    if (isEmpty(remains)) remains = await this.remote.empty(key);
    if (isEmpty(remains) && this.remote.unavailable.length === 0) {
      await this.#finalize(namespace, client);
      return done;
    }
    await this.#writeConditions(namespace, remains, client);
    return again(isEmpty(remains) ? UNAVAILABLE_MS : RECHECK_MS);
  }

  /**
   * Whether pods remain that must be gone before other types are deleted. A finished pod held only by the Job finalizer
   * does not count: a Job with a per-index failure limit holds it until the Job itself is deleted.
   */
  async #waitsForPods(name: string): Promise<boolean> {
    const left = await this.#context.views.of(objectsView('pods'));
    if (findUnreadable(left, name)) return true;
    return [...left.by('namespace', name)].some(({ key, finalizers = [] }) => {
      const pod = this.#pods.get(key);
      const isHeldByJob = finalizers.length === 1 && finalizers[0] === TRACKING;
      return !pod || !isFinished(pod) || !isHeldByJob;
    });
  }

  /** Closes the guards, lists at the latest revision and deletes. Returns what remains. */
  async #deleteContent(
    namespace: Namespace,
    kinds: readonly KindDefinition[],
    client: ResourceClient,
  ): Promise<RemainingContent> {
    const { name, uid } = namespace.metadata;
    const instances = new Map<string, number>();
    const finalizers = new Map<string, number>();
    const failures: string[] = [];
    const empty = async (kind: KindDefinition): Promise<void> => {
      await this.#closeGuard(kind.type, uid);
      const { items, failure } = await this.#deleteOfType(kind.type, name, client);
      if (failure) failures.push(failure.message);
      for (const item of items) {
        instances.set(labelOf(kind), (instances.get(labelOf(kind)) ?? 0) + 1);
        for (const finalizer of item.finalizers ?? []) finalizers.set(finalizer, (finalizers.get(finalizer) ?? 0) + 1);
      }
    };
    // Delete Events last. New ones appear until the end, and would otherwise be deleted repeatedly.
    const isEvent = ({ type }: KindDefinition) => type === 'events';
    await inBatches(
      kinds.filter((kind) => !isEvent(kind)),
      empty,
    );
    await inBatches(kinds.filter(isEvent), empty);
    return { instances, finalizers, failures };
  }

  /** Returns what remains. If that cannot be read, all objects count as remaining. */
  async #deleteOfType(type: string, namespace: string, client: ResourceClient): Promise<Content> {
    const before = await this.#readContent(type, namespace);
    const doomed = before.items.filter(({ deletionTimestamp }) => !deletionTimestamp);
    if (doomed.length === 0) return before;
    const refusal = await inBatches(doomed, (item) => remove(client, type, item)).then(() => undefined, asError);
    const after = await this.#readContent(type, namespace).catch((error) => ({ ...before, failure: asError(error) }));
    return { items: after.items, failure: refusal ?? after.failure };
  }

  /** A controller's views are fresh when it borrows them. */
  #readContent(type: string, namespace: string): Promise<Content> {
    const [{ views }, spec] = [this.#context, objectsView(type)];
    const contentOf = (view: View<OwnershipInfo>): Content => ({
      items: [...view.by('namespace', namespace)],
      failure: findUnreadable(view, namespace),
    });
    // Events have no metadata feed, so a view would make this host load and follow those of all namespaces.
    if (type === 'events') return views.borrowNamespace(spec, namespace, contentOf);
    return views.borrow(spec, async (view) => contentOf(view));
  }

  async #closeGuard(type: string, uid: string): Promise<void> {
    let closed = this.#closed.get(uid);
    if (!closed) this.#closed.set(uid, (closed = new Set()));
    if (!closed.has(type)) {
      await this.guards.close(type, uid);
      closed.add(type);
    }
  }

  async #writeConditions(namespace: Namespace, remains: RemainingContent, client: ResourceClient): Promise<void> {
    const { name, uid } = namespace.metadata;
    const now = formatTime(this.#context.clock.now());
    await client.updateStatus<Namespace>('namespaces', name, uid, (object) => {
      const old = object.status?.conditions as unknown as readonly Condition[] | undefined;
      const conditions = namespaceConditions(old, remains, this.remote.unavailable, now);
      return conditions === old ? undefined : ({ ...object.status, conditions } as unknown as Namespace['status']);
    });
  }

  async #finalize(namespace: Namespace, client: ResourceClient): Promise<void> {
    const { uid, resourceVersion } = namespace.metadata;
    const finalizers = namespace.spec?.finalizers?.filter((name) => name !== FINALIZER) ?? [];
    const next = { ...namespace, spec: { ...namespace.spec, finalizers } } as KubeObject;
    await client.replace('namespaces', next, { target: 'finalize', preconditions: { uid, resourceVersion } });
  }
}

const isEmpty = ({ instances, failures }: RemainingContent): boolean => instances.size === 0 && failures.length === 0;

function remove(client: ResourceClient, type: string, { key, uid }: OwnershipInfo): Promise<boolean> {
  return unlessGone(client.delete(type, key, { preconditions: { uid }, propagationPolicy: 'Background' }));
}
