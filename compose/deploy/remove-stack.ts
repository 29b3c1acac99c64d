/** `stack rm`: stops the services in reverse dependency order, and deletes the stack's objects. Idempotent. */
import { pathOf, ResourceTypes } from '../../client/resource-types.js';
import { ignoring } from '../../client/server-error.js';
import type { KubeObject, Pod } from '../../schemas/meta/object.js';
import { CLAIM, type Kind, STACK_KINDS, type StackApi, WORKLOAD_KINDS } from './stack-api.js';
import { type Reporter, StackError } from './stack-error.js';
import { belongsTo, idOf, isDeployedBy, isExternal, isWorkload, selectorOf, serviceOf } from './stack-objects.js';
import { DEPENDS_ON } from '../../schemas/stacks/service-actions.js';
import { templateOf } from './stamp-workloads.js';
import { readNodes, untilDeleted } from './survey.js';
import { WatchedObjects } from './watched-objects.js';
import type { Manifest } from '../convert/conversion.js';
import { imageNodeOf } from './build-images.js';
import type { Docker } from './docker-command.js';
import { ImageVolumes } from './image-volumes.js';
import { INSPECTION } from './inspect-on-node.js';
import { keepAnnotations } from './kept-annotations.js';
import { claimData, discardData, findUnclaimedData, type UnclaimedData } from './unclaimed-data.js';
import { findClaimSupport, isDistributed } from './claim-support.js';
import { lockName } from '../../schemas/stacks/lock-name.js';
import { stackLabels, toLabelValue } from '../../schemas/stacks/stack-labels.js';
import { removeOneOffs } from './remove-one-offs.js';
import { ONE_OFF_OF } from '../../schemas/stacks/one-off.js';

export interface RemoveOptions {
  readonly volumes: boolean;
  readonly dryRun: boolean;
  readonly timeoutMs: number;
}

export interface RemovePorts {
  readonly docker: Docker;
  readonly reporter: Reporter;
  /** Gets a description of each volume before any is deleted, also in a dry run. */
  readonly announce: (volumes: readonly string[]) => void;
}

export interface Removal {
  readonly deleted: readonly KubeObject[];
  readonly keptClaims: readonly (KubeObject | Manifest)[];
  /** What else keeps the stack's own namespace from being deleted, such as `Ingress/web`. */
  readonly foreign: readonly string[];
}

/** What controllers create for a stack's objects. */
const DERIVED_KINDS = ['Pod', 'ReplicaSet', 'ControllerRevision', 'EndpointSlice'];
/** What cert-manager creates for an Ingress. The certificate's Secret is not among it, and keeps the namespace. */
const isForIssuance = ({ kind, metadata: { ownerReferences = [] } }: KubeObject): boolean =>
  ownerReferences.some(
    (owner) => owner.apiVersion.endsWith('cert-manager.io/v1') || (kind === 'Certificate' && owner.kind === 'Ingress'),
  );
/** What the cluster puts into every namespace. */
const AUTOMATIC = /^(Event\/.*|ServiceAccount\/default|ConfigMap\/kube-root-ca\.crt)$/;

/** Returns undefined if there is no such stack in the namespace of `api`. */
export async function removeStack(
  api: StackApi,
  stack: string,
  { volumes, dryRun, timeoutMs }: RemoveOptions,
  { docker, reporter, announce }: RemovePorts,
): Promise<Removal | undefined> {
  const deadlineMs = performance.now() + timeoutMs;
  const namespace = await api.find('Namespace', api.namespace!).catch(ignoring(403));
  const found = await findOwn(api, stack, namespace);
  if (found.length === 0) return undefined;
  const ownNamespace = found.find(({ kind }) => kind === 'Namespace');
  const deleted = found.filter(({ kind }) => kind !== 'Namespace' && (volumes || kind !== CLAIM));
  deleted.push(
    ...(await api.listAll(['Secret', 'ConfigMap'], { labelSelector: `${stackLabels.history}=${toLabelValue(stack)}` })),
  );
  await Promise.all(deleted.map((object) => api.delete(object, true)));

  const workloads = found.filter(isWorkload);
  const images = new ImageVolumes();
  images.readRecords(workloads);
  const pods = ((await api.list('Pod', selectorOf(stack)).catch(ignoring(403)))?.items ?? []) as Pod[];
  const findUnknown = () => workloads.filter((workload) => !images.of(workload) && mayHaveRun(workload, pods));
  if (findUnknown().length > 0 && imageNodeOf(await readNodes(api, undefined)))
    await images.inspectLocally(findUnknown(), docker);
  if (!dryRun && !isDistributed(namespace)) await images.inspectOnNodes(api, findUnknown(), deadlineMs, reporter);
  const unknown = findUnknown().map((workload) => `any VOLUME of the image of service ${serviceOf(workload)}`);
  const count = workloads.flatMap((workload) => images.of(workload) ?? []).length;
  const unclaimed = await findUnclaimedData(api, workloads, pods, images, () =>
    findClaimSupport(api, namespace, count),
  );
  const claims = found.filter(({ kind }) => kind === CLAIM);
  const added = unclaimed.flatMap((data) => data.claims).filter((claim) => !claims.map(idOf).includes(idOf(claim)));
  const losses = unclaimed.flatMap(({ obstacle }) => obstacle ?? []);
  if (volumes)
    announce([
      ...claims.map((claim) => describeClaim(claim, workloads)),
      ...unclaimed.filter(({ paths }) => paths.length > 0).map(describeData),
      ...unknown,
    ]);
  else if (losses.length > 0)
    throw new StackError(`cannot remove stack ${stack} and keep its data; nothing was changed`, losses);

  const keptAnnotations = await keepAnnotations(api, deleted, dryRun);
  if (!dryRun) {
    // Also before a deletion, because the data of a claim can be brought back.
    await claimData(api, unclaimed, deadlineMs);
    if (volumes) {
      await discardData(api, unclaimed);
      for (const { metadata } of added) deleted.push(await api.request('GET', api.pathOf(CLAIM, metadata.name)));
    }
    await removeOneOffs(api, stack, timeoutMs);
    await deleteInOrder(api, stack, deleted, deadlineMs, reporter);
  }
  const keptClaims = volumes ? [] : [...claims, ...added];
  if (!ownNamespace || keptClaims.length > 0) return { deleted, keptClaims, foreign: [] };
  // Nodes give data without a claim only to pods of the same Namespace object.
  const foreign = [
    ...new Set([...keptAnnotations, ...(await findForeign(api, stack, deleted))]),
    ...(volumes ? [] : [...unclaimed.map(describeData), ...unknown]),
  ];
  if (foreign.length > 0) return { deleted, keptClaims, foreign };
  await (dryRun ? api.delete(ownNamespace, true) : untilDeleted(api, ownNamespace, deadlineMs));
  return { deleted: [...deleted, ownNamespace], keptClaims, foreign };
}

/** Includes the Namespace. Only the labels identify a stack whose converted manifests another tool has applied. */
async function findOwn(api: StackApi, stack: string, namespace: KubeObject | undefined): Promise<KubeObject[]> {
  const objects = await api.listAll(STACK_KINDS, selectorOf(stack));
  const labeled = [...objects, ...(namespace ? [namespace] : [])].filter(
    (object) => belongsTo(stack, object) && !isExternal(object),
  );
  const deployed = labeled.filter((object) => isDeployedBy(stack, object));
  const isConverted = deployed.length === 0 && labeled.includes(namespace!);
  return labeled.filter((object) => isConverted || object === namespace || deployed.includes(object));
}

function mayHaveRun(workload: KubeObject, pods: readonly Pod[]): boolean {
  const own = pods.filter((pod) => serviceOf(pod) === serviceOf(workload));
  return own.length === 0 || own.some(({ status }) => status?.phase !== 'Pending');
}

const describeData = ({ service, paths }: UnclaimedData): string => `${paths.join(', ')} of service ${service}`;

function describeClaim({ metadata: { name } }: KubeObject, workloads: readonly KubeObject[]): string {
  const uses = workloads.flatMap((workload) => {
    const { containers, volumes } = templateOf(workload).spec!;
    const volume = volumes?.find(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName === name);
    const mounts = containers[0]!.volumeMounts?.filter((mount) => mount.name === volume?.name) ?? [];
    return mounts.map(({ mountPath }) => `${mountPath} of service ${serviceOf(workload)}`);
  });
  return uses.length > 0 ? `${name} (${uses.join(', ')})` : name;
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
async function findForeign(api: StackApi, stack: string, deleted: readonly KubeObject[]): Promise<string[]> {
  const { all } = await ResourceTypes.of(api.client);
  const deletable = all.filter(
    ({ namespaced, verbs }) => namespaced && verbs.includes('list') && verbs.includes('delete'),
  );
  const types = new Map(
    deletable.filter(({ kind }) => kind !== 'Event').map((type) => [`${type.plural}.${type.group}`, type]),
  );
  const own = new Set([...deleted.map(idOf), `Lease/${lockName(stack)}`]);
  const isDerived = ({ kind, metadata }: KubeObject) =>
    kind === 'Endpoints'
      ? own.has(`Service/${metadata.name}`)
      : DERIVED_KINDS.includes(kind) && Boolean(metadata.ownerReferences?.length ?? metadata.labels?.[INSPECTION]);
  const isForeign = (object: KubeObject) =>
    object.metadata.labels?.[ONE_OFF_OF] !== stack &&
    !own.has(idOf(object)) &&
    !isDerived(object) &&
    !isForIssuance(object) &&
    !AUTOMATIC.test(idOf(object));
  const found = [...types.values()].map(async (type) => {
    const list = await api
      .listPath(pathOf(type, api.namespace), { ignoresWarnings: true })
      .catch(ignoring(403, 404, 503));
    if (!list) return [`${type.plural}, which cannot be listed`];
    return list.items
      .map((item) => ({ ...item, kind: type.kind }))
      .filter(isForeign)
      .map(idOf);
  });
  return (await Promise.all(found)).flat();
}
