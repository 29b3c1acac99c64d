/** One run of an operator for one object: its finalizer, its function, its children and its status. */
import { parseExactly } from '../../schemas/json/slow-json.js';
import { deepEqual } from '../../schemas/meta/deep-equal.js';
import { controllerRef, type KubeObject, keyOfObject } from '../../schemas/meta/object.js';
import { isJsonObject } from '../../schemas/patch/json-value.js';
import type { Context } from '../definitions/context.js';
import type { Kind } from '../definitions/kind.js';
import type { Operator, OperatorContext, Result } from '../definitions/operator.js';
import { millisecondsOf, rejectUnknownFields } from '../manifests/field-checks.js';
import { finalizerOf, isResource, timersAnnotationOf } from '../manifests/names.js';
import { ChildWriter, type ChildWriterParts } from './child-writer.js';
import { DurableTimers, type StoredTimers } from './durable-timers.js';
import { hasCode, preconditionsOf } from './object-api.js';
import { shareable } from './object-cache.js';
import { operatorClient } from './operator-client.js';

/** Keeps `requeueAfter: { seconds: 0 }` from using a whole CPU. */
const REQUEUE_MS_MIN = 100;
/** After that, the whole run is repeated. */
const SAVE_TRIES_MAX = 3;

export interface RunParts extends ChildWriterParts {
  readonly context: Context;
  readonly nowMs: number;
}

/** Files run without a type check. */
function checkResult({ kind, deletes }: Operator, result: Result<object>): void {
  rejectUnknownFields(result, ['children', 'status', 'delete', 'requeueAfter'], 'the result of reconcile');
  const { status, delete: isDeleted = false } = result;
  if (status !== undefined && !isJsonObject(status)) throw new Error('the status must be an object');
  if (status && !isResource(kind))
    throw new Error(`cannot write the status of a ${kind.kind}, which is not this operator's resource`);
  if (typeof isDeleted !== 'boolean') throw new Error('delete must be true or false');
  if (isDeleted && !deletes) throw new Error('cannot delete the object: set deletes in the definition');
}

function storedTimers({ kind, name }: Operator, object: KubeObject): unknown {
  if (isResource(kind)) return object['status']?.timers;
  try {
    return JSON.parse(object.metadata.annotations?.[timersAnnotationOf(name)] ?? '');
  } catch {
    return undefined;
  }
}

export class ObjectRun {
  readonly #timers: DurableTimers;
  #requeueMs = Number.POSITIVE_INFINITY;

  constructor(
    private readonly parts: RunParts,
    private object: KubeObject,
  ) {
    this.#timers = new DurableTimers(storedTimers(parts.operator, object), parts.nowMs);
  }

  /** When to run again although nothing has changed. It is also set after a failure. */
  get nextMs(): number {
    return Math.min(this.#requeueMs, this.#timers.nextMs);
  }

  async run(): Promise<void> {
    try {
      await (this.object.metadata.deletionTimestamp ? this.#finalize() : this.#reconcile());
    } catch (error) {
      // A timer must also expire for an object whose runs keep failing.
      await this.#save(this.#timers.afterFailure()).catch(() => {});
      throw error;
    }
  }

  async #reconcile(): Promise<void> {
    const { operator, api } = this.parts;
    await this.#setFinalizer(operator.finalize !== undefined);
    const children = new ChildWriter(this.parts, this.object);
    const result: Result<object> = (await operator.reconcile(this.object, this.#context())) ?? {};
    checkResult(operator, result);
    if (result.delete) return api.delete(operator.kind, keyOfObject(this.object), preconditionsOf(this.object));
    this.#scheduleRequeue(result);
    if (result.children !== undefined && !(await children.sync(result.children))) return;
    const status = { ...(result.status ?? this.object['status']), observedGeneration: this.object.metadata.generation };
    await this.#save(this.#timers.afterSuccess(), status);
  }

  async #finalize(): Promise<void> {
    const { operator } = this.parts;
    if (!this.object.metadata.finalizers?.includes(finalizerOf(operator.name))) return;
    const result = (await operator.finalize?.(this.object, this.#context())) ?? {};
    // `false` or a misspelt field may mean that the cleanup is not finished.
    rejectUnknownFields(result, ['requeueAfter'], 'the result of finalize');
    this.#scheduleRequeue(result);
    await (result.requeueAfter ? this.#save(this.#timers.afterSuccess()) : this.#setFinalizer(false));
  }

  #scheduleRequeue({ requeueAfter }: Pick<Result, 'requeueAfter'>): void {
    if (requeueAfter !== undefined)
      this.#requeueMs = Math.max(REQUEUE_MS_MIN, millisecondsOf(requeueAfter, 'requeueAfter'));
  }

  #context(): OperatorContext {
    const { operator, api, children, context } = this.parts;
    const { object } = this;
    return {
      ...context,
      children: ((kind: Kind) => children.of(object, kind)) as OperatorContext['children'],
      timer: this.#timers.timer,
      every: this.#timers.every,
      client: operatorClient(operator, api, object),
      owner: controllerRef(object),
    };
  }

  async #setFinalizer(isWanted: boolean): Promise<void> {
    const [own, { finalizers = [] }] = [finalizerOf(this.parts.operator.name), this.object.metadata];
    if (finalizers.includes(own) === isWanted) return;
    await this.#patchMetadata({
      finalizers: isWanted ? [...finalizers, own] : finalizers.filter((one) => one !== own),
    });
  }

  /**
   * An edit of the object during the run must not discard the record of what the run did, such as the ID of something
   * that it created. A newer status or newer timers are never overwritten.
   */
  async #save(timers: StoredTimers | undefined, status: object | undefined = this.object['status']): Promise<void> {
    const { operator, api } = this.parts;
    const recordOf = (object: KubeObject) => [
      object.metadata.uid,
      isResource(operator.kind) ? object['status'] : storedTimers(operator, object),
    ];
    for (let tries = 1; ; tries++) {
      try {
        return await this.#write(timers, status);
      } catch (error) {
        if (!hasCode(error, 409) || tries === SAVE_TRIES_MAX) throw error;
        const live = await api.get(operator.kind, keyOfObject(this.object));
        if (!live || !deepEqual(recordOf(live), recordOf(this.object))) throw error;
        this.object = shareable(live);
      }
    }
  }

  async #write(timers: StoredTimers | undefined, status: object | undefined): Promise<void> {
    const { operator, api } = this.parts;
    if (isResource(operator.kind)) {
      const next = { ...status, timers };
      if (deepEqual(parseExactly(JSON.stringify(next)), this.object['status'] ?? {})) return;
      await api.replace(operator.kind, { ...this.object, status: next } as KubeObject, '/status');
    } else if (!deepEqual(timers, storedTimers(operator, this.object)))
      await this.#patchMetadata({
        annotations: { [timersAnnotationOf(operator.name)]: JSON.stringify(timers) ?? null },
      });
  }

  async #patchMetadata(fields: object): Promise<void> {
    const { operator, api } = this.parts;
    const patch = { metadata: { ...fields, resourceVersion: this.object.metadata.resourceVersion } };
    this.object = shareable(await api.patch(operator.kind, keyOfObject(this.object), patch));
  }
}
