/** Records what the extension's writes have changed, and reports writes that are wrong in themselves. */
import { controllerOf, type KubeObject, keyOfObject } from '../../../schemas/meta/object.js';
import type { RunContext } from './run-context.js';
import { changedFields, nameOf } from './story.js';

/** No operator needs to change or create one object this often without a reason from outside. */
const LOOP = { changes: 50, creations: 10, withinMs: 25_000 };
/** The same for creations and deletions of any objects, in any time. */
const CHURN_MAX = 500;
/** Deleting these loses data. An operator can restore other objects, and `missed-change` reports it if it does not. */
const TYPES_WITH_DATA = new Set(['persistentvolumeclaims', 'persistentvolumes', 'namespaces']);

export interface Write {
  readonly type: string;
  readonly isDelete: boolean;
  /** The stored object when the extension sent the request. */
  readonly intended: KubeObject | undefined;
  /** The stored object when the request arrived. */
  readonly before: KubeObject | undefined;
  readonly response: KubeObject;
  readonly body: unknown;
  /** The object that was being reconciled, if the extension's own code sent the request. */
  readonly subject: KubeObject | undefined;
  /** Whether the request was held up while another process became the leader. */
  readonly isLate: boolean;
  /** Whether a fault may have kept the extension's caches out of date. */
  readonly isStale: boolean;
}

export interface Creation extends Pick<Write, 'type' | 'subject' | 'isLate'> {
  /** The object as it is now. */
  readonly object: KubeObject;
  /** The request, without the name. */
  readonly content: string;
}

export interface Change {
  readonly type: string;
  readonly isCreation: boolean;
  readonly text: string;
}

export class WriteLog {
  /** Changes since `reset` to more than an object's status and metadata. */
  changes: Change[] = [];
  readonly #created = new Map<string, Creation>();
  readonly #writtenAtMs = new Map<string, number[]>();
  #churn = 0;

  constructor(private readonly run: RunContext) {}

  /** Call it when something outside the extension gives it a reason to write. */
  reset(): void {
    this.changes = [];
    this.#writtenAtMs.clear();
    this.#churn = 0;
  }

  /** Returns the objects that the extension has created and that still exist, in order of creation. */
  created(): Creation[] {
    return [...this.#created].flatMap(([uid, creation]) => {
      const object = this.run.cluster.get(creation.type, keyOfObject(creation.object));
      return object?.metadata.uid === uid ? [{ ...creation, object }] : [];
    });
  }

  /** Records a successful write, and adds it to the story if it changed anything. */
  record(actor: string, write: Write): void {
    const { before, response } = write;
    if (write.isDelete) return before && this.#recordDeletion(actor, write, before);
    if (before?.metadata.uid !== response.metadata.uid) return this.#recordCreation(actor, write);
    const fields = changedFields(before, response);
    if (fields.length === 0) return;
    const text = `updates ${nameOf(response)}: ${fields.join(', ')}`;
    this.run.story.add(actor, text, fields.join() === 'status.observedGeneration');
    // A scoring policy's table is its only result.
    const isResult = (field: string) =>
      this.run.extension.type === 'scoring' ? field.startsWith('status.nodes') : !/^(status|metadata)\./.test(field);
    if (fields.some(isResult)) this.changes.push({ type: write.type, isCreation: false, text });
    this.#countChange(response, fields);
  }

  #recordCreation(actor: string, { type, response: object, body, subject, isLate, isStale }: Write): void {
    const { metadata, ...fields } = body as KubeObject;
    const content = JSON.stringify([fields, metadata?.labels, metadata?.annotations]);
    this.#created.set(object.metadata.uid, { type, object, content, subject, isLate });
    const text = `creates ${nameOf(object)}`;
    this.run.story.add(actor, object.metadata.ownerReferences ? text : `${text}, without an owner`);
    this.changes.push({ type, isCreation: true, text });
    this.#countChurn(object);
    if (!isStale) this.#countCreation(object);
  }

  #recordDeletion(actor: string, { type, intended, subject, isLate }: Write, deleted: KubeObject): void {
    const text = `deletes ${nameOf(deleted)}`;
    this.run.story.add(actor, text);
    this.changes.push({ type, isCreation: false, text });
    this.#countChurn(deleted);
    if (!TYPES_WITH_DATA.has(type)) return;
    if (intended ? intended.metadata.uid === deleted.metadata.uid : !isLate) return;
    const ownerOf = (object: KubeObject) =>
      controllerOf(object)?.uid ?? this.#created.get(object.metadata.uid)?.subject?.metadata.uid;
    // The same owner wanted an earlier object of this name deleted, so no other owner's data is lost.
    const owner = ownerOf(deleted);
    if (owner !== undefined && owner === (intended ? ownerOf(intended) : subject?.metadata.uid)) return;
    const message = `A request to delete ${nameOf(deleted)} arrived late, and deleted a newer object with the same name.`;
    this.run.report({ type: 'stale-delete', message });
  }

  #countChange(object: KubeObject, fields: readonly string[]): void {
    const rate = this.#count(object.metadata.uid, LOOP.changes);
    if (!rate) return;
    const message = `The extension keeps changing ${fields.join(', ')} of ${nameOf(object)}: ${rate}.`;
    this.run.report({ type: 'endless-writes', message });
  }

  #countCreation(object: KubeObject): void {
    const rate = this.#count(nameOf(object), LOOP.creations);
    if (!rate) return;
    const message = `The extension keeps creating ${nameOf(object)}, which is deleted again, as by a Job's TTL: ${rate}.`;
    this.run.report({ type: 'endless-writes', message });
  }

  /** Counts a write. Describes the rate if it has reached `limit`. */
  #count(key: string, limit: number): string | undefined {
    const { elapsedMs } = this.run.world;
    const times = [...(this.#writtenAtMs.get(key) ?? []).filter((atMs) => atMs > elapsedMs - LOOP.withinMs), elapsedMs];
    this.#writtenAtMs.set(key, times);
    return times.length < limit
      ? undefined
      : `${times.length} times in ${Math.ceil((elapsedMs - times[0]!) / 1_000)} s`;
  }

  #countChurn(object: KubeObject): void {
    if (++this.#churn < CHURN_MAX) return;
    const message = `The extension keeps creating or deleting objects such as ${nameOf(object)}: ${this.#churn} so far.`;
    this.run.report({ type: 'endless-writes', message });
  }
}
