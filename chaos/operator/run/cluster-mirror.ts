/** Follows the objects of all types in a cluster, including those whose CRDs come later. */
import type { ClusterClient } from '../../../client/cluster-client.js';
import { collectionOf, type ResourceType, ResourceTypes } from '../../../client/resource-types.js';
import { followCollection } from '../../../client/transport/follow-collection.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { differsInContent } from '../judge/object-fields.js';

/** These change all the time, and say nothing about an operator's result. */
const ROUTINE_RESOURCES = ['events', 'leases', 'csinodes', 'ipaddresses', 'flowschemas', 'prioritylevelconfigurations'];
const LEADER_ANNOTATION = 'control-plane.alpha.kubernetes.io/leader';
const OBJECTS_MAX = 20_000;

export const isRoutine = (resource: string): boolean => ROUTINE_RESOURCES.includes(resource);

/** Older operators elect their leader with a ConfigMap or Endpoints. */
export const isLock = ({ kind, metadata }: KubeObject): boolean =>
  kind === 'Lease' || metadata.annotations?.[LEADER_ANNOTATION] !== undefined;

export const releaseOf = ({ kind }: KubeObject): object =>
  kind === 'Lease'
    ? { spec: { holderIdentity: '' } }
    : { metadata: { annotations: { [LEADER_ANNOTATION]: '{"holderIdentity":""}' } } };

export class ClusterMirror {
  /** When more than the times in an object last changed, by `performance.now()`. */
  changedMs = performance.now();
  types!: ResourceTypes;
  readonly #objects = new Map<string, KubeObject>();
  readonly #followed = new Set<string>();
  readonly #stopped = new AbortController();
  #hasNewDefinitions = true;

  constructor(private readonly client: ClusterClient) {}

  get objects(): KubeObject[] {
    return [...this.#objects.values()];
  }

  /** Follows the types that are new since the last call. Throws if the cluster has grown beyond the limit. */
  async update(): Promise<void> {
    if (this.#objects.size > OBJECTS_MAX) throw new Error(`the cluster has more than ${OBJECTS_MAX} objects`);
    if (!this.#hasNewDefinitions) return;
    this.types = await ResourceTypes.of(this.client);
    const watchable = this.types.all.filter(({ verbs, plural }) => verbs.includes('watch') && !isRoutine(plural));
    await Promise.all(watchable.map((type) => this.#follow(type)));
    const definitions = this.objects.filter(({ kind }) => kind === 'CustomResourceDefinition');
    const isServed = ({ spec }: KubeObject): boolean => spec.versions.some((it: { served: boolean }) => it.served);
    this.#hasNewDefinitions = definitions.some((it) => isServed(it) && !this.#followed.has(it.metadata.name));
  }

  stop(): void {
    this.#stopped.abort();
  }

  /** Discovery lists a group's preferred version first. */
  async #follow(type: ResourceType): Promise<void> {
    const name = `${type.plural}.${type.group}`;
    if (this.#followed.has(name)) return;
    this.#followed.add(name);
    const listener = (key: string, object: KubeObject | undefined) => this.#record(`${name} ${key}`, object);
    const collection = collectionOf(type, undefined, {});
    await followCollection(this.client.requests, new SystemClock(), collection, { listener }, this.#stopped.signal);
  }

  #record(id: string, object: KubeObject | undefined): void {
    if (object && isLock(object)) return void this.#objects.delete(id);
    const before = this.#objects.get(id);
    if (object) this.#objects.set(id, object);
    else this.#objects.delete(id);
    if (object?.kind === 'CustomResourceDefinition' && !before) this.#hasNewDefinitions = true;
    if (!before || !object || differsInContent(before, object)) this.changedMs = performance.now();
  }
}
