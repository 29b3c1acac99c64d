/** Finds the data that deployed services have in VOLUME paths without a claim, and has their nodes move it into claims. */
import { hasCode, ignoring } from '../../client/server-error.js';
import { Pending, type Wait, waitFor } from '../../client/wait-for.js';
import { builtInStorageClass } from '../../schemas/kinds/storage/directory-volumes.js';
import { SELECTED_NODE } from '../../schemas/kinds/storage/volume-annotations.js';
import type { KubeObject, Pod } from '../../schemas/meta/object.js';
import { isTerminalPhase } from '../../schemas/meta/pod-phase.js';
import { anonymousClaimName } from '../../schemas/stacks/object-names.js';
import { labelsOfStack, stackAnnotations, stackOf } from '../../schemas/stacks/stack-labels.js';
import { KEEPS_VOLUMES_FEATURE, replicaMountsOf } from '../../schemas/stacks/undeclared-volumes.js';
import type { Manifest } from '../convert/conversion.js';
import { claimSpecOf } from '../convert/claim-spec.js';
import type { ImageVolumes } from './image-volumes.js';
import { CLAIM, type StackApi } from './stack-api.js';
import { serviceOf } from './stack-objects.js';
import { templateOf } from './stamp-workloads.js';
import { DELETED_VOLUMES_PATH, type DeletedVolumeList } from '../../schemas/messages/deleted-volumes.js';
import type { ClaimSupport } from './claim-support.js';

export interface UnclaimedData {
  readonly service: string;
  readonly paths: readonly string[];
  readonly pods: readonly Pod[];
  /** None if the data stays on its nodes, as for several replicas, or if there is an obstacle. */
  readonly claims: readonly Manifest[];
  /** Why the data would be lost with the pod, and what to do. */
  readonly obstacle: string | undefined;
}

const POLL_MS = 100;

/** `pods` are the stack's. Writes nothing. */
export async function findUnclaimedData(
  api: StackApi,
  workloads: readonly KubeObject[],
  allPods: readonly Pod[],
  images: ImageVolumes,
  findSupport: () => Promise<ClaimSupport>,
): Promise<UnclaimedData[]> {
  const found = workloads.map(async (workload): Promise<UnclaimedData[]> => {
    const service = serviceOf(workload)!;
    const { volumeMounts = [] } = templateOf(workload).spec!.containers[0]!;
    const paths = (images.of(workload) ?? []).filter(
      (path) => !volumeMounts.some(({ mountPath }) => mountPath === path),
    );
    paths.push(...replicaMountsOf(templateOf(workload).spec!).map(({ mountPath }) => mountPath));
    const pods = allPods.filter(
      (pod) => serviceOf(pod) === service && pod.spec.nodeName && !isTerminalPhase(pod.status?.phase),
    );
    const isSingle = workload.kind !== 'DaemonSet' && (workload['spec'].replicas ?? workload['spec'].parallelism) <= 1;
    const isUnknown = images.hasFailed(workload) && pods.some(({ status }) => status?.phase === 'Running');
    if (paths.length === 0 && !isUnknown) return [];
    const nodes = [...new Set(pods.map(({ spec }) => spec.nodeName!))];
    const cause = (await Promise.all(nodes.map((name) => findObstacle(api, name)))).find(Boolean);
    if (isUnknown && !cause) return [];
    const where = paths.join(', ') || 'any VOLUME of its image';
    const obstacle = cause && `service ${service} would lose its data in ${where}, because ${cause}`;
    const isMoved = isSingle && !obstacle && (await findSupport()).canMove;
    const node = nodes[0] ?? allPods.findLast((pod) => serviceOf(pod) === service)?.spec.nodeName;
    const claims = isMoved ? paths.map((path) => claimFor(workload, path, node)) : [];
    return [{ service, paths, pods, claims, obstacle }];
  });
  return (await Promise.all(found)).flat();
}

/** An outdated worker keeps running its pods, but may not declare the feature. It deletes such data with the pod. */
async function findObstacle(api: StackApi, nodeName: string): Promise<string | undefined> {
  try {
    const node = await api.find('Node', nodeName);
    const losesVolumes = node && !node['status']?.declaredFeatures?.includes(KEEPS_VOLUMES_FEATURE);
    return losesVolumes ? `node ${nodeName} does not keep volumes without a claim: upgrade the node first` : undefined;
  } catch (error) {
    if (!hasCode(error, 403)) throw error;
  }
  // The users of a namespace may send this query, and only a node that keeps volumes answers it.
  const query = { namespace: api.namespace, node: nodeName };
  const list = await api.request<DeletedVolumeList>('GET', DELETED_VOLUMES_PATH, { query }).catch(ignoring(403, 404));
  if (list?.failures.length === 0) return undefined;
  return `node ${nodeName} is unreachable or does not keep volumes without a claim: ask an administrator to check it`;
}

/** Only a built-in volume can take over a directory, whichever class is the default. */
function claimFor(workload: KubeObject, path: string, node: string | undefined): Manifest {
  const metadata = {
    name: anonymousClaimName(serviceOf(workload)!, path),
    labels: labelsOfStack(stackOf(workload)!),
    annotations: node ? { [SELECTED_NODE]: node } : undefined,
  };
  return { apiVersion: 'v1', kind: CLAIM, metadata, spec: claimSpecOf(builtInStorageClass(false).metadata.name) };
}

/** Returns once the data of all pods is in its claims. The pods keep running. Idempotent. */
export async function claimData(api: StackApi, data: readonly UnclaimedData[], deadlineMs: number): Promise<void> {
  const moves = data.flatMap(({ service, pods, claims }) =>
    claims.map(async (claim) => {
      const { name } = claim.metadata;
      if (!(await api.find(CLAIM, name))) await api.apply(claim);
      if (pods.length === 0) return;
      const wait: Wait = {
        deadlineMs: deadlineMs - performance.now(),
        intervalMs: POLL_MS,
        timeoutMessage: () =>
          `cannot move the data of service ${service} into a volume, so no service was changed: see \`kubectl describe pvc -n ${api.namespace} ${name}\``,
      };
      await waitFor(wait, async () => (await api.find(CLAIM, name))?.['status']?.phase === 'Bound' || new Pending());
    }),
  );
  await Promise.all(moves);
}

/** Makes the nodes delete the data with the pods. */
export async function discardData(api: StackApi, data: readonly UnclaimedData[]): Promise<void> {
  const pods = data.flatMap((one) => one.pods);
  const patches = pods.map((pod) =>
    api.annotate(pod, stackAnnotations.discardVolumes, pod.metadata.uid).catch(ignoring(403, 404)),
  );
  await Promise.all(patches);
}
