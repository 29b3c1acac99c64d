/** A member's API in memory, for running the real agent in virtual time. modelled-workloads.ts adds its controllers. */
import type {
  MemberApi,
  ObjectListener,
  ObjectRef,
  Selection,
} from '../../../features/federation/member-agent/member-api.js';
import { StatusError } from '../../../schemas/errors.js';
import { AGENT_NAMESPACE } from '../../../schemas/federation/membership.js';
import type { Manifest } from '../../../schemas/federation/work.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import { compileLabelSelector } from '../../../schemas/meta/label-selector.js';
import { keyOfObject, type KubeObject } from '../../../schemas/meta/object.js';

const idOf = (ref: ObjectRef) => `${ref.kind} ${ref.metadata.namespace ?? ''}/${ref.metadata.name}`;

const selects = ({ kind, namespace, label }: Selection, { metadata, kind: own }: KubeObject) =>
  kind === own && (!namespace || namespace === metadata.namespace) && (!label || label in (metadata.labels ?? {}));

export class ModelledMember implements MemberApi {
  readonly #objects = new Map<string, KubeObject>();
  readonly #watches = new Set<readonly [Selection, ObjectListener]>();
  #revision = 0;
  /** Called before each request. It may delay the request, or fail it by throwing. */
  intercept: (verb: string, ref?: ObjectRef) => void | Promise<void> = () => {};
  /** Called after each change. `object` is undefined if `before` was removed. */
  onChange: (object: KubeObject | undefined, before: KubeObject | undefined) => void = () => {};
  /** Returns a pod's PodMetrics. */
  metricsOf: (pod: KubeObject) => object | undefined = () => undefined;

  constructor() {
    this.put({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: AGENT_NAMESPACE } });
  }

  all(kind: string): KubeObject[] {
    return [...this.#objects.values()].filter((object) => object.kind === kind);
  }

  find(kind: string, namespace: string | undefined, name: string): KubeObject | undefined {
    return this.#objects.get(idOf({ apiVersion: '', kind, metadata: { namespace, name } }));
  }

  /** Writes a whole object, as the member's own users and controllers do. */
  put(manifest: Manifest): KubeObject {
    const before = this.#objects.get(idOf(manifest));
    const { uid = `uid-${this.#revision}`, generation = 0, resourceVersion = '' } = before?.metadata ?? {};
    const { creationTimestamp = '' } = before?.metadata ?? manifest.metadata;
    const isChanged = !before || !deepEqual(before['spec'], manifest['spec']);
    const own = { uid, generation: generation + Number(isChanged), resourceVersion, creationTimestamp };
    const object: KubeObject = { ...manifest, metadata: { ...manifest.metadata, ...own } };
    if (before && deepEqual(before, object)) return before;
    object.metadata.resourceVersion = String(++this.#revision);
    this.#objects.set(idOf(object), object);
    this.#notify(object, before);
    return object;
  }

  remove(ref: ObjectRef): void {
    const before = this.#objects.get(idOf(ref));
    if (this.#objects.delete(idOf(ref))) this.#notify(undefined, before);
  }

  gitVersion = 'v1.36.0';

  async version(): Promise<string> {
    await this.intercept('version');
    return this.gitVersion;
  }

  async get(ref: ObjectRef): Promise<KubeObject | undefined> {
    await this.intercept('get', ref);
    return this.#objects.get(idOf(ref));
  }

  async list(selection: Selection): Promise<KubeObject[]> {
    await this.intercept('list');
    return this.all(selection.kind).filter((object) => selects(selection, object));
  }

  /** Serves the pods of a selector, and their resource metrics. */
  async read(path: string): Promise<unknown> {
    await this.intercept('read');
    const [, api, namespace, selector] = /^(.*)\/namespaces\/(.*)\/pods\?labelSelector=(.*)$/.exec(path) ?? [];
    if (api === undefined) throw new StatusError(404, 'NotFound', 'the server could not find the requested resource');
    const matches = compileLabelSelector(decodeURIComponent(selector!));
    const pods = this.all('Pod').filter(({ metadata }) => metadata.namespace === namespace && matches(metadata.labels));
    return { items: api === '/api/v1' ? pods : pods.flatMap((pod) => this.metricsOf(pod) ?? []) };
  }

  /** Unlike a real apply, it also removes the fields of other managers, except for the status. */
  async apply(manifest: Manifest, { dryRun = false, subresource = '' } = {}): Promise<KubeObject> {
    await this.intercept(dryRun ? 'dryRun' : 'apply', manifest);
    const { namespace, uid, resourceVersion } = manifest.metadata;
    const before = this.#objects.get(idOf(manifest));
    if (namespace && !this.find('Namespace', undefined, namespace))
      throw new StatusError(404, 'NotFound', `namespaces "${namespace}" not found`);
    if (
      (uid && uid !== before?.metadata.uid) ||
      (resourceVersion && resourceVersion !== before?.metadata.resourceVersion)
    )
      throw new StatusError(409, 'Conflict', 'the object has been modified');
    if (dryRun) return manifest as KubeObject;
    if (subresource && !before) throw new StatusError(404, 'NotFound', `"${manifest.metadata.name}" not found`);
    if (subresource) return this.put({ ...before!, status: manifest['status'] });
    const { deletionTimestamp } = before?.metadata ?? {};
    const metadata = { ...manifest.metadata, ...(deletionTimestamp && { deletionTimestamp }) };
    return this.put({ ...manifest, metadata, ...(before?.['status'] && { status: before['status'] }) });
  }

  /** An object with pods remains until its controller has removed them. */
  async delete(ref: ObjectRef, uid?: string): Promise<void> {
    await this.intercept('delete', ref);
    const object = this.#objects.get(idOf(ref));
    if (!object) return;
    if (uid && uid !== object.metadata.uid) throw new StatusError(409, 'Conflict', 'the UID has changed');
    if (this.podsOf(object).length === 0) return this.remove(object);
    this.put({ ...object, metadata: { ...object.metadata, deletionTimestamp: '2026-01-01T00:00:00Z' } });
  }

  podsOf({ metadata: { uid } }: KubeObject): KubeObject[] {
    return this.all('Pod').filter(({ metadata }) => metadata.ownerReferences?.[0]?.uid === uid);
  }

  async watch(selection: Selection, listener: ObjectListener, signal: AbortSignal): Promise<void> {
    await this.intercept('watch');
    signal.throwIfAborted();
    const watch = [selection, listener] as const;
    for (const object of this.all(selection.kind))
      if (selects(selection, object)) listener(keyOfObject(object), object);
    this.#watches.add(watch);
    signal.addEventListener('abort', () => this.#watches.delete(watch));
  }

  #notify(object: KubeObject | undefined, before: KubeObject | undefined): void {
    for (const [selection, listener] of this.#watches) {
      if (object && selects(selection, object)) listener(keyOfObject(object), object);
      else if (before && selects(selection, before)) listener(keyOfObject(before), undefined);
    }
    this.onChange(object, before);
  }
}
