/** Deletes all custom resources before their definition is removed, so that no unreachable objects remain. */
import type { CustomResourceDefinition } from '../../../schemas/custom/definition.js';
import { customResourceCleanup } from '../../../schemas/custom/terminating.js';
import { conditionOf, setCondition } from '../../../schemas/meta/conditions.js';
import type { Condition, KubeObject, ObjectKey } from '../../../schemas/meta/object.js';
import { formatTime, parseTime } from '../../../schemas/meta/time.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import {
  again,
  type Controller,
  type ControllerContext,
  done,
  type Outcome,
} from '../../../runtime/reconcile/controller.js';
import type { NamespaceGuards } from '../../../runtime/reconcile/namespace-guards.js';
import type { View } from '../../../runtime/views/view.js';
import { definitionsView } from './definition-view.js';
import { inBatches } from '../in-batches.js';
import { objectsView } from '../object-view.js';
import { unlessGone } from '../write-errors.js';
import { assertReadable } from '../../../runtime/views/unreadable.js';

const RECHECK_MS = 250;
const RECHECK_MAX_MS = 30_000;

export class CustomCleanupController implements Controller {
  readonly name = 'customresourcedefinition-finalizer';
  readonly concurrency = 5;
  /** UIDs of definitions whose type has been closed to new objects. */
  readonly #closed = new Set<string>();
  #context!: ControllerContext;
  #definitions!: View<CustomResourceDefinition>;

  constructor(private readonly guards: NamespaceGuards) {}

  async start(context: ControllerContext): Promise<void> {
    this.#context = context;
    this.#definitions = await context.views.of(definitionsView);
    context.watch(this.#definitions, ({ metadata }, key) => (metadata.deletionTimestamp ? [key] : []));
  }

  async reconcile(type: ObjectKey, client: ResourceClient): Promise<Outcome> {
    const definition = this.#definitions.get(type);
    const { uid, deletionTimestamp, finalizers } = definition?.metadata ?? {};
    if (!definition || !uid || !deletionTimestamp || !finalizers?.includes(customResourceCleanup)) return done;
    const conditions = definition.status?.conditions as readonly Condition[] | undefined;
    if (conditionOf(conditions, 'Established')?.status !== 'True') await this.#writeCondition(type, uid, NEVER, client);
    else {
      await this.#writeCondition(type, uid, DELETING, client);
      if (!(await this.#deleteInstances(type, uid, client))) return again(this.#waitMs(deletionTimestamp));
      await this.#writeCondition(type, uid, DELETED, client);
    }
    await unlessGone(client.update(definitionsView.type, type, uid, withoutFinalizer));
    this.#closed.delete(uid);
    return done;
  }

  /** Waits a tenth of the time elapsed so far, within bounds, because a finalizer can block for days. */
  #waitMs(since: string): number {
    const tenth = (this.#context.clock.now() - parseTime(since)) / 10;
    return Math.min(Math.max(tenth, RECHECK_MS), RECHECK_MAX_MS);
  }

  /** Closes the type to new objects and deletes the existing ones. Returns true if none remain. */
  async #deleteInstances(type: string, uid: string, client: ResourceClient): Promise<boolean> {
    if (!this.#closed.has(uid)) await this.guards.close(type, `definition/${uid}`);
    this.#closed.add(uid);
    const view = await this.#context.views.of(objectsView(type));
    await view.fresh();
    const doomed = [...view.all()].filter(([, { deletionTimestamp }]) => !deletionTimestamp);
    await inBatches(doomed, ([key, item]) =>
      unlessGone(client.delete(type, key, { preconditions: { uid: item.uid } })),
    );
    await view.fresh();
    assertReadable(view);
    return view.size === 0;
  }

  async #writeCondition(type: string, uid: string, condition: Condition, client: ResourceClient): Promise<void> {
    const now = formatTime(this.#context.clock.now());
    await unlessGone(
      client.updateStatus<KubeObject>(definitionsView.type, type, uid, ({ status }) => {
        const conditions = setCondition(status?.conditions, condition, now);
        return conditions === status?.conditions ? undefined : { ...status, conditions };
      }),
    );
  }
}

function withoutFinalizer(definition: KubeObject): KubeObject | undefined {
  const { metadata } = definition;
  if (!metadata.finalizers?.includes(customResourceCleanup)) return undefined;
  const finalizers = metadata.finalizers.filter((name) => name !== customResourceCleanup);
  return { ...definition, metadata: { ...metadata, finalizers } };
}

const terminatingCondition = (status: 'True' | 'False', reason: string, message: string): Condition => ({
  type: 'Terminating',
  status,
  reason,
  message,
});
const DELETING = terminatingCondition('True', 'InstanceDeletionInProgress', 'CustomResource deletion is in progress');
const DELETED = terminatingCondition('False', 'InstanceDeletionCompleted', 'removed all instances');
const NEVER = terminatingCondition('False', 'NeverEstablished', 'resource was never established');
