/**
 * Finds the objects that came from a hub and have no Work, as after a rejoin or a restore. It only reports them: a hub
 * that lacks an object may have lost it.
 */
import type { Clock } from '../../../runtime/process/clock.js';
import type { CustomResourceDefinition } from '../../../schemas/custom/definition.js';
import type { UnmanagedObject } from '../../../schemas/federation/unmanaged-object.js';
import { isPropagatedType } from '../../../schemas/federation/propagated-types.js';
import { ADOPTED_ANNOTATION, MANAGED_LABEL, removalOf } from '../../../schemas/federation/work.js';
import { memberLimits } from '../../../schemas/messages/member-link.js';
import { controllerOf, keyOf, type KubeObject } from '../../../schemas/meta/object.js';
import { ownerOf } from './managed-object.js';
import { type MemberApi, type ObjectKind, type ObjectRef, type Selection, unlessOffLimits } from './member-api.js';

/** Workloads come first. Discovery is not used, because listing some of its types makes a Troupe member install them. */
const BUILT_IN_KINDS: readonly ObjectKind[] = Object.entries({
  'apps/v1': ['Deployment', 'ReplicaSet', 'StatefulSet', 'DaemonSet'],
  'batch/v1': ['CronJob', 'Job'],
  v1: [
    'ReplicationController',
    'PersistentVolumeClaim',
    'Secret',
    'ConfigMap',
    'Service',
    'ServiceAccount',
    'ResourceQuota',
    'LimitRange',
  ],
  'rbac.authorization.k8s.io/v1': ['RoleBinding', 'Role'],
  'networking.k8s.io/v1': ['Ingress', 'NetworkPolicy'],
  'autoscaling/v2': ['HorizontalPodAutoscaler'],
  'policy/v1': ['PodDisruptionBudget'],
}).flatMap(([apiVersion, kinds]) => kinds.map((kind) => ({ apiVersion, kind })));

const RECHECK_MS = 15_000;
/** Bounds the agent's memory. Its next start finds the rest. */
const CANDIDATES_MAX = 10_000;

const describe = ({ kind, metadata }: ObjectRef): string => `${kind} ${keyOf(metadata.namespace, metadata.name)}`;

/** Undefined for what the hub leaves on purpose: shared and adopted objects, and stopped StatefulSets. */
function formerWorkOf(object: KubeObject): string | undefined {
  const { name, namespace, labels, annotations, deletionTimestamp } = object.metadata;
  const isShared = !namespace || (object.kind === 'ServiceAccount' && name === 'default');
  const isLeft = isShared || annotations?.[ADOPTED_ANNOTATION] || removalOf(object) === 'Stop';
  return isLeft || deletionTimestamp || controllerOf(object) || !labels?.[MANAGED_LABEL] ? undefined : ownerOf(object);
}

export class UnmanagedObjects {
  readonly #candidates = new Map<string, ObjectRef>();
  #unsearched: ObjectKind[] | undefined;
  #found: readonly UnmanagedObject[] | undefined;
  #dueMs = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly api: MemberApi,
    private readonly clock: Clock,
    private readonly isLive: (work: string) => boolean,
  ) {}

  /** Undefined until the first check has finished. */
  get current(): readonly UnmanagedObject[] | undefined {
    return this.#found?.filter(({ work }) => !this.isLive(work));
  }

  /** Adds objects for the next check. */
  suspect(objects: readonly ObjectRef[]): void {
    for (const { apiVersion, kind, metadata } of objects) {
      const ref = { apiVersion, kind, metadata: { namespace: metadata.namespace, name: metadata.name } };
      if (this.#candidates.size < CANDIDATES_MAX) this.#candidates.set(`${apiVersion} ${describe(ref)}`, ref);
    }
  }

  /** Lists each kind once, and afterwards reads only the candidates. Does nothing if it ran recently. Never rejects. */
  async check(): Promise<void> {
    if (this.clock.monotonic() < this.#dueMs) return;
    this.#dueMs = Number.POSITIVE_INFINITY;
    await this.#search().catch(() => {}); // The next check retries.
    await this.#verify().catch(() => {});
    this.#dueMs = this.clock.monotonic() + RECHECK_MS;
  }

  async #search(): Promise<void> {
    this.#unsearched ??= await this.#findKinds();
    for (const kind of this.#unsearched.splice(0)) {
      const objects = await this.#list({ ...kind, label: MANAGED_LABEL }).catch(() => undefined);
      if (objects) this.suspect(objects.filter((object) => this.#lostWorkOf(object)));
      else this.#unsearched.push(kind);
    }
  }

  async #verify(): Promise<void> {
    const found: UnmanagedObject[] = [];
    const rankOf = ({ apiVersion }: ObjectRef): number => Number(apiVersion !== 'apps/v1');
    for (const [id, ref] of [...this.#candidates].sort(([, a], [, b]) => rankOf(a) - rankOf(b))) {
      if (found.length === memberLimits.unmanagedObjectsMax) break;
      const object = await this.api
        .get(ref)
        .catch(unlessOffLimits)
        .catch(() => null);
      const work = this.#lostWorkOf(object ?? undefined);
      const cut = (text: string): string => text.slice(0, memberLimits.messageCharsMax);
      if (work) found.push({ object: cut(describe(ref)), work: cut(work) });
      // An unreadable object keeps its last result, and hides no other.
      else if (object === null)
        found.push(...(this.#found?.filter((one) => one.object === cut(describe(ref))).slice(0, 1) ?? []));
      else this.#candidates.delete(id);
    }
    if (this.#unsearched) this.#found = found;
  }

  #lostWorkOf(object: KubeObject | undefined): string | undefined {
    const work = object && formerWorkOf(object);
    return work && !this.isLive(work) ? work : undefined;
  }

  /** A cluster that has never received a namespace is not searched. */
  async #findKinds(): Promise<ObjectKind[]> {
    if ((await this.#list({ apiVersion: 'v1', kind: 'Namespace', label: MANAGED_LABEL })).length === 0) return [];
    const definitions = await this.#list({ apiVersion: 'apiextensions.k8s.io/v1', kind: 'CustomResourceDefinition' });
    const custom = (definitions as readonly CustomResourceDefinition[]).flatMap(({ metadata, spec }) => {
      const version = spec.versions.find(({ served }) => served);
      if (!version || spec.scope !== 'Namespaced' || !isPropagatedType(metadata.name)) return [];
      return { apiVersion: `${spec.group}/${version.name}`, kind: spec.names.kind };
    });
    return [...BUILT_IN_KINDS, ...custom];
  }

  async #list(selection: Selection): Promise<readonly KubeObject[]> {
    return (await this.api.list(selection).catch(unlessOffLimits)) ?? [];
  }
}
