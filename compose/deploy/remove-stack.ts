/** `stack rm`: stops the services in reverse dependency order, and deletes the stack's objects. Idempotent. */
import { pathOf, ResourceTypes } from '../../client/resource-types.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import { stackLabels, toLabelValue } from '../../schemas/stacks/stack-labels.js';
import {
  CLAIM,
  ignoring,
  type Kind,
  type ObjectList,
  STACK_KINDS,
  type StackApi,
  WORKLOAD_KINDS,
} from './stack-api.js';
import type { Reporter } from './stack-error.js';
import { belongsTo, idOf, selectorOf, serviceOf } from './stack-objects.js';
import { DEPENDS_ON } from './stamp-workloads.js';
import { untilDeleted } from './survey.js';
import { WatchedObjects } from './watched-objects.js';

export interface RemoveOptions {
  readonly volumes: boolean;
  readonly dryRun: boolean;
  readonly timeoutMs: number;
}

export interface Removal {
  readonly deleted: readonly KubeObject[];
  readonly keptClaims: readonly KubeObject[];
  /** What else keeps the stack's own namespace from being deleted, such as `Ingress/web`. */
  readonly foreign: readonly string[];
}

/** What the cluster puts into every namespace. */
const AUTOMATIC = /^(Event\/.*|ServiceAccount\/default|ConfigMap\/kube-root-ca\.crt)$/;

/** Returns undefined if there is no such stack in the namespace of `api`. */
export async function removeStack(
  api: StackApi,
  stack: string,
  { volumes, dryRun, timeoutMs }: RemoveOptions,
  reporter: Reporter,
): Promise<Removal | undefined> {
  const deadlineMs = performance.now() + timeoutMs;
  const [namespace, labeled] = await Promise.all([
    api.find('Namespace', api.namespace!).catch(ignoring(403)),
    api.listAll(STACK_KINDS, selectorOf(stack)),
  ]);
  const objects = labeled.filter((object) => belongsTo(stack, object));
  const ownNamespace = namespace && belongsTo(stack, namespace) ? namespace : undefined;
  if (!ownNamespace && objects.length === 0) return undefined;
  const keptClaims = volumes ? [] : objects.filter(({ kind }) => kind === CLAIM);
  const deleted = objects.filter((object) => !keptClaims.includes(object));
  await Promise.all(deleted.map((object) => api.delete(object, true)));
  if (!dryRun) await deleteInOrder(api, stack, deleted, deadlineMs, reporter);
  if (!ownNamespace || keptClaims.length > 0) return { deleted, keptClaims, foreign: [] };
  const foreign = await findForeign(api, stack, volumes);
  if (foreign.length > 0) return { deleted, keptClaims, foreign };
  await (dryRun ? api.delete(ownNamespace, true) : untilDeleted(api, ownNamespace, deadlineMs));
  return { deleted: [...deleted, ownNamespace], keptClaims, foreign };
}

async function deleteInOrder(
  api: StackApi,
  stack: string,
  objects: readonly KubeObject[],
  deadlineMs: number,
  reporter: Reporter,
): Promise<void> {
  using watched = new WatchedObjects(api);
  const awaited = [...WORKLOAD_KINDS, CLAIM].filter((kind) => objects.some((object) => object.kind === kind));
  await Promise.all(awaited.map((kind) => watched.watch(kind as Kind, selectorOf(stack))));
  const workloads = objects.filter(({ kind }) => WORKLOAD_KINDS.includes(kind as Kind));
  const stopping = new Map<KubeObject, Promise<void>>();
  // `path` ends a cycle, which annotations of different deployments can form.
  const stop = (workload: KubeObject, path: readonly KubeObject[]): Promise<void> => {
    if (path.includes(workload)) return Promise.resolve();
    const name = serviceOf(workload) ?? workload.metadata.name;
    const dependents = workloads.filter(({ metadata }) =>
      metadata.annotations?.[DEPENDS_ON]?.split(',').includes(name),
    );
    const stopped =
      stopping.get(workload) ??
      Promise.all(dependents.map((dependent) => stop(dependent, [...path, workload]))).then(() => {
        reporter.progress(`${name}: stopping`);
        return watched.delete([workload], deadlineMs);
      });
    stopping.set(workload, stopped);
    return stopped;
  };
  await Promise.all(workloads.map((workload) => stop(workload, [])));
  const others = objects.filter((object) => !workloads.includes(object));
  await watched.delete(others, deadlineMs);
}

/** Lists what deleting the namespace would destroy besides the stack. A type that cannot be listed counts too. */
async function findForeign(api: StackApi, stack: string, volumes: boolean): Promise<string[]> {
  const { all } = await ResourceTypes.of(api.client);
  const deletable = all.filter(
    ({ namespaced, verbs }) => namespaced && verbs.includes('list') && verbs.includes('delete'),
  );
  const types = new Map(
    deletable.filter(({ kind }) => kind !== 'Event').map((type) => [`${type.plural}.${type.group}`, type]),
  );
  const isForeign = (object: KubeObject) =>
    object.kind === CLAIM
      ? !(volumes && belongsTo(stack, object))
      : object.metadata.labels?.[stackLabels.stack] !== toLabelValue(stack) &&
        !object.metadata.ownerReferences?.length &&
        !AUTOMATIC.test(idOf(object));
  const found = [...types.values()].map(async (type) => {
    const list = await api.request<ObjectList>('GET', pathOf(type, api.namespace)).catch(ignoring(403, 404, 503));
    if (!list) return [`${type.plural}, which cannot be listed`];
    return list.items
      .map((item) => ({ ...item, kind: type.kind }))
      .filter(isForeign)
      .map(idOf);
  });
  return (await Promise.all(found)).flat();
}
