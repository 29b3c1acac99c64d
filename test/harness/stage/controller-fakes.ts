/**
 * Fakes of the runtime interfaces for controller tests: views backed by maps, and a client that writes to those maps
 * and records its calls.
 */
import { ManualClock } from './manual-clock.js';
import { AlreadyExistsError, ConflictError, NotFoundError } from '../../../schemas/errors.js';
import {
  BUDGETS,
  budgetOf,
  isExemptFromBudget,
  needsNoBudget,
  withDisruption,
} from '../../../schemas/kinds/policy/disruptions.js';
import {
  type KubeObject,
  keyOf,
  keyOfObject,
  type ObjectKey,
  type Pod,
  type PodDisruptionBudget,
} from '../../../schemas/meta/object.js';
import { StoredObject } from '../../../schemas/meta/stored-object.js';
import { applyAccounting } from '../../../schemas/kinds/quota/charges.js';
import type { QuotaAccounting } from '../../../schemas/messages/quota-accounting.js';
import type { Written, WriteResult } from '../../../schemas/messages/resource.js';
import type { Controller, ControllerContext, Outcome } from '../../../runtime/reconcile/controller.js';
import { silentLogger } from '../../../runtime/process/logger.js';
import { ControllerEvents } from '../../../runtime/reconcile/controller-events.js';
import type { ViewChange, ViewSpec } from '../../../runtime/views/view.js';

type Listener = (change: ViewChange<any>) => void;

/** All objects of a fake cluster. Every write is visible at once. */
export class FakeStore {
  revision = 1;
  readonly objects = new Map<string, Map<ObjectKey, KubeObject>>();
  readonly listeners = new Map<string, Set<(key: ObjectKey, before?: KubeObject, after?: KubeObject) => void>>();

  of(type: string): Map<ObjectKey, KubeObject> {
    let objects = this.objects.get(type);
    if (!objects) this.objects.set(type, (objects = new Map()));
    return objects;
  }

  put(type: string, object: any): KubeObject {
    const resourceVersion = String(++this.revision);
    const metadata = {
      uid: `uid-${object.metadata.name}`,
      creationTimestamp: '2026-01-01T00:00:00Z',
      ...object.metadata,
      resourceVersion,
    };
    const stored = { ...object, metadata } as KubeObject;
    const key = keyOfObject(stored);
    const before = this.of(type).get(key);
    this.of(type).set(key, stored);
    this.#tell(type, key, before, stored);
    return stored;
  }

  remove(type: string, key: ObjectKey): void {
    const before = this.of(type).get(key);
    this.of(type).delete(key);
    this.revision++;
    this.#tell(type, key, before, undefined);
  }

  #tell(type: string, key: ObjectKey, before?: KubeObject, after?: KubeObject): void {
    for (const listener of this.listeners.get(type) ?? []) listener(key, before, after);
  }

  listen(type: string, listener: (key: ObjectKey, before?: KubeObject, after?: KubeObject) => void): void {
    let set = this.listeners.get(type);
    if (!set) this.listeners.set(type, (set = new Set()));
    set.add(listener);
  }
}

export class FakeView<P> {
  readonly unreadable = new Map<ObjectKey, Error>();
  readonly #listeners = new Set<Listener>();

  constructor(
    private readonly store: FakeStore,
    private readonly spec: ViewSpec<P>,
  ) {
    store.listen(spec.type, (key, before, after) => {
      const change = {
        key,
        before: this.#project(before, key),
        after: this.#project(after, key),
        revision: store.revision,
      };
      if (change.before === undefined && change.after === undefined) return;
      for (const listener of this.#listeners) listener(change);
    });
  }

  get type() {
    return this.spec.type;
  }

  get revision() {
    return this.store.revision;
  }

  get size() {
    return [...this.all()].length;
  }

  get(key: ObjectKey): P | undefined {
    return this.#project(this.store.of(this.spec.type).get(key), key);
  }

  #project(object: KubeObject | undefined, key: ObjectKey): P | undefined {
    return object && this.spec.concerns?.(key, fieldsOf(object)) !== false ? this.spec.project(object, key) : undefined;
  }

  *all(): IterableIterator<[ObjectKey, P]> {
    for (const [key, object] of this.store.of(this.spec.type)) {
      const item = this.#project(object, key);
      if (item !== undefined) yield [key, item];
    }
  }

  *by(index: string, value: string): IterableIterator<P> {
    for (const [, item] of this.all()) if (this.spec.indexes?.[index]?.(item).includes(value)) yield item;
  }

  onChange(listener: Listener): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  onChangeOf(index: string, value: string, listener: Listener): () => void {
    const valuesOf = (item: P | undefined) => (item === undefined ? [] : (this.spec.indexes?.[index]?.(item) ?? []));
    return this.onChange((change) => {
      const values = index === 'key' ? [change.key] : [...valuesOf(change.before), ...valuesOf(change.after)];
      if (values.includes(value)) listener(change);
    });
  }

  async reached(): Promise<void> {}
  async fresh(): Promise<void> {}
}

export class FakeViews {
  readonly #views = new Map<unknown, FakeView<any>>();
  constructor(private readonly store: FakeStore) {}

  async of(spec: ViewSpec<any>): Promise<FakeView<any>> {
    let view = this.#views.get(spec);
    if (!view) this.#views.set(spec, (view = new FakeView(this.store, spec)));
    return view;
  }

  async borrow(spec: ViewSpec<any>, use: (view: FakeView<any>) => Promise<any>): Promise<any> {
    return use(await this.of(spec));
  }

  async borrowNamespace(spec: ViewSpec<any>, _namespace: string, use: (view: FakeView<any>) => any): Promise<any> {
    return use(await this.of(spec));
  }
}

const about = (type: string, key: ObjectKey) => {
  const [resource = '', ...group] = type.split('.');
  return { group: group.join('.'), resource, name: key.split('/').at(-1) ?? key };
};

function merged(object: any, patch: any): any {
  if (typeof patch !== 'object' || patch === null || Array.isArray(patch)) return patch;
  const result = { ...object };
  for (const [field, value] of Object.entries(patch)) {
    if (value === null) delete result[field];
    else result[field] = merged(result[field], value);
  }
  return result;
}

/** Set `refuse` to make a call throw. A deleted pod that is bound to a node stays terminating. */
export class FakeClient {
  readonly calls: string[] = [];
  refuse: (call: string, type: string, key: ObjectKey) => void = () => {};

  constructor(readonly store: FakeStore) {}

  as(): this {
    return this;
  }

  by(): this {
    return this;
  }

  #written(result: WriteResult, object: KubeObject): Written {
    const bytes = new Uint8Array();
    return { result, stored: new StoredObject(bytes, object.metadata.resourceVersion, object), warnings: [] };
  }

  #note(call: string, type: string, key: ObjectKey): void {
    this.calls.push(`${call} ${type} ${key}`);
    this.refuse(call, type, key);
  }

  #mustHave(type: string, key: ObjectKey, preconditions: { uid?: string; resourceVersion?: string } = {}): KubeObject {
    const object = this.store.of(type).get(key);
    if (!object) throw new NotFoundError(about(type, key));
    if (preconditions.uid && preconditions.uid !== object.metadata.uid) throw new ConflictError(about(type, key));
    const { resourceVersion } = preconditions;
    if (resourceVersion && resourceVersion !== object.metadata.resourceVersion) {
      throw new ConflictError(about(type, key));
    }
    return object;
  }

  async create(type: string, asked: any): Promise<Written> {
    const { generateName, name = `${generateName}${this.store.revision}` } = asked.metadata;
    const draft = { ...asked, metadata: { ...asked.metadata, name } };
    const key = keyOfObject(draft);
    this.#note('create', type, key);
    if (this.store.of(type).has(key)) throw new AlreadyExistsError(about(type, key));
    return this.#written('created', this.store.put(type, draft));
  }

  async replace(type: string, object: any, options: any = {}): Promise<Written> {
    const key = keyOfObject(object);
    this.#note(options.target ? `replace/${options.target}` : 'replace', type, key);
    const old = this.#mustHave(type, key, options.preconditions ?? object.metadata);
    const grown = !options.target && JSON.stringify(old['spec']) !== JSON.stringify(object.spec) ? 1 : 0;
    const generation = (old.metadata.generation ?? 1) + grown;
    return this.#written('updated', this.store.put(type, { ...object, metadata: { ...object.metadata, generation } }));
  }

  async patch(type: string, key: ObjectKey, message: any): Promise<Written> {
    this.#note(message.target ? `patch/${message.target}` : 'patch', type, key);
    const object = this.#mustHave(type, key, message.preconditions);
    return this.#written('updated', this.store.put(type, merged(object, message.patch)));
  }

  async delete(type: string, key: ObjectKey, message: any = {}): Promise<Written> {
    this.#note('delete', type, key);
    const object = this.#mustHave(type, key, message.preconditions);
    const stays =
      (object.metadata.finalizers ?? []).length > 0 ||
      (type === 'pods' && object['spec']?.nodeName && message.gracePeriodSeconds !== 0);
    if (stays) {
      const metadata = { ...object.metadata, deletionTimestamp: '2026-01-01T00:01:00Z' };
      return this.#written('terminating', this.store.put(type, { ...object, metadata }));
    }
    this.store.remove(type, key);
    return this.#written('deleted', object);
  }

  async bind(key: ObjectKey, message: any): Promise<Written> {
    this.#note('bind', 'pods', key);
    const pod = this.#mustHave('pods', key, { uid: message.uid });
    if (pod['spec'].nodeName)
      throw new ConflictError(about('pods', key), `pod is already assigned to node "${pod['spec'].nodeName}"`);
    return this.#written(
      'updated',
      this.store.put('pods', { ...pod, spec: { ...pod['spec'], nodeName: message.node } }),
    );
  }

  async account(key: ObjectKey, message: QuotaAccounting): Promise<Written> {
    this.#note('account', 'resourcequotas', key);
    const quota = this.#mustHave('resourcequotas', key);
    const next = applyAccounting(quota, message, new ManualClock().now());
    return next === quota
      ? this.#written('unchanged', quota)
      : this.#written('updated', this.store.put('resourcequotas', next));
  }

  async evict(key: ObjectKey, message: any): Promise<Written> {
    this.#note(`evict(${message.reason})`, 'pods', key);
    return this.delete('pods', key, message);
  }

  async evictWithinBudgets(key: ObjectKey, message: any): Promise<Written> {
    const pod = this.#mustHave('pods', key, message.preconditions) as Pod;
    const budgets = [...this.store.of(BUDGETS).values()] as PodDisruptionBudget[];
    const budget = needsNoBudget(pod) ? undefined : budgetOf(pod, budgets);
    if (budget && !isExemptFromBudget(budget, pod)) {
      const status = withDisruption(budget, pod.metadata.name, Date.UTC(2026, 0, 1));
      await this.replace(BUDGETS, { ...budget, status }, { target: 'status' });
    }
    return this.evict(key, message);
  }

  async read(type: string, key: ObjectKey): Promise<StoredObject | undefined> {
    const object = this.store.of(type).get(key);
    return object && new StoredObject(Buffer.from(JSON.stringify(object)), object.metadata.resourceVersion, object);
  }

  async updateStatus(type: string, key: ObjectKey, uid: string, change: any): Promise<Written | undefined> {
    const object = this.#mustHave(type, key, { uid });
    const status = change(object);
    if (status === undefined) return undefined;
    this.#note('status', type, key);
    return this.#written('updated', this.store.put(type, { ...object, status }));
  }

  async update(type: string, key: ObjectKey, uid: string, change: any): Promise<Written | undefined> {
    const object = this.#mustHave(type, key, { uid });
    const next = change(object);
    if (next === undefined) return undefined;
    this.#note('update', type, key);
    const gone = next.metadata.deletionTimestamp && (next.metadata.finalizers ?? []).length === 0;
    if (gone) {
      this.store.remove(type, key);
      return this.#written('deleted', next);
    }
    return this.#written('updated', this.store.put(type, next));
  }
}

export interface Recorded {
  type: string;
  reason: string;
  message: string;
  component?: string;
  involved: { name: string };
}

/** Runs one controller over a fake store until its queue is empty. */
export class Stage {
  readonly store = new FakeStore();
  readonly client = new FakeClient(this.store);
  readonly clock = new ManualClock(Date.UTC(2026, 5, 1));
  readonly events: Recorded[] = [];
  readonly views = new FakeViews(this.store);
  readonly queue = new Set<ObjectKey>();
  /** Keys enqueued with a delay. The test moves them to `queue` when they are due. */
  readonly later = new Set<ObjectKey>();
  readonly outcomes: Outcome[] = [];
  readonly errors: unknown[] = [];
  /** The fields of info-level log entries. */
  readonly logged: Record<string, unknown>[] = [];

  async start(controller: Controller): Promise<this> {
    const { name, component } = controller;
    const context = {
      views: this.views,
      events: new ControllerEvents({ record: (event) => void this.events.push(event) }, component ?? name),
      clock: this.clock,
      enqueue: (key: ObjectKey, afterMs = 0) => {
        (afterMs === 0 ? this.queue : this.later).add(key);
      },
      logger: { ...silentLogger, info: (fields: Record<string, unknown>) => void this.logged.push(fields) },
      watchChanges: (view: FakeView<any>, keys: (change: ViewChange<any>) => Iterable<ObjectKey>) =>
        void view.onChange((change) => {
          for (const named of keys(change)) this.queue.add(named);
        }),
      watch: (view: FakeView<any>, keys: (item: any, key: ObjectKey) => Iterable<ObjectKey>) => {
        const name = (item: any, key: ObjectKey) => {
          if (item !== undefined) for (const named of keys(item, key)) this.queue.add(named);
        };
        for (const [key, item] of view.all()) name(item, key);
        view.onChange(({ key, before, after }) => {
          name(before, key);
          name(after, key);
        });
      },
    } as unknown as ControllerContext;
    await controller.start(context);
    return this;
  }

  async run(controller: Controller, limit = 200): Promise<void> {
    for (let i = 0; this.queue.size > 0; i++) {
      if (i > limit) throw new Error(`still busy with ${[...this.queue].join(', ')}`);
      const [key = ''] = this.queue;
      this.queue.delete(key);
      try {
        const outcome = await controller.reconcile(key, this.client as never);
        this.outcomes.push(outcome);
        if (outcome.kind === 'again' && outcome.afterMs === 0) this.queue.add(key);
      } catch (error) {
        this.errors.push(error);
      }
    }
  }

  get messages(): string[] {
    return this.events.map(({ reason, message }) => `${reason}: ${message}`);
  }

  get(type: string, namespace: string | undefined, name: string): any {
    return this.store.of(type).get(keyOf(namespace, name));
  }

  list(type: string): any[] {
    return [...this.store.of(type).values()];
  }
}

/** Exposes every field by its path, as if field selectors supported all of them. */
const fieldsOf = (object: KubeObject): Readonly<Record<string, string>> =>
  new Proxy({}, { get: (_, path: string) => path.split('.').reduce((value: any, name) => value?.[name], object) });
