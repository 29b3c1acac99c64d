/** Lets a node that has missed a rollout find the pods that have replaced its spares' primaries. Pure. */
import type { EndpointSliceItem } from '../../schemas/messages/service-feeds.js';
import { controllerOf, type ObjectMeta } from '../../schemas/meta/object.js';
import type { PodOrigin, PodReport } from '../../schemas/sites/neighbors.js';
import type { PodWorker } from '../pod/pod-worker.js';

/** The Services that this node knows for each pod address. */
export type ServiceIndex = ReadonlyMap<string, readonly string[]>;

export interface Successor {
  readonly uid: string;
  /** This node lists it in all Services of the spare. Otherwise its own clients depend on the spare. */
  readonly isListed: boolean;
}

type LocalPod = Pick<PodWorker, 'uid' | 'pod' | 'standby' | 'terminating'>;

export function indexServices(slices: Iterable<EndpointSliceItem>): ServiceIndex {
  const index = new Map<string, string[]>();
  for (const { service, ends } of slices)
    for (const address of ends.flatMap(({ addresses }) => addresses))
      index.set(address, [...(index.get(address) ?? []), service]);
  return index;
}

const servicesOf = (pod: PodReport | undefined, index: ServiceIndex): string[] => [
  ...new Set(pod?.addresses.flatMap((address) => index.get(address) ?? [])),
];

/** A Deployment names each ReplicaSet after itself and the hash of the template. */
function workloadOf(
  namespace: string | undefined,
  owner: { name: string; uid: string },
  labels: ObjectMeta['labels'],
): string {
  const hash = labels?.['pod-template-hash'];
  return hash && owner.name.endsWith(`-${hash}`) ? `${namespace}/${owner.name.slice(0, -hash.length - 1)}` : owner.uid;
}

export function withOrigins(reports: readonly PodReport[], pods: Iterable<LocalPod>, index: ServiceIndex): PodReport[] {
  const byUid = new Map(Array.from(pods, (pod) => [pod.uid, pod]));
  return reports.map((report) => {
    const worker = byUid.get(report.uid);
    const owner = worker && controllerOf(worker.pod);
    if (!worker || !owner || worker.standby || worker.terminating) return report;
    const { namespace, labels, creationTimestamp: created } = worker.pod.metadata;
    const workload = workloadOf(namespace, owner, labels);
    return { ...report, origin: { workload, created, services: servicesOf(report, index) } };
  });
}

/** A pod that is older than the spare is a sibling of its primary, or of an earlier version. */
function succeeds(origin: PodOrigin | undefined, spare: PodOrigin): boolean {
  if (origin?.workload !== spare.workload || !Array.isArray(origin.services)) return false;
  return origin.created > spare.created && spare.services.every((service) => origin.services.includes(service));
}

export interface SuccessorSearch {
  readonly pods: Iterable<LocalPod>;
  readonly ownReports: readonly PodReport[];
  reportsOf(node: string): readonly PodReport[] | undefined;
  /** Called only if a primary is missing. */
  index(): ServiceIndex;
}

/** Returns the successors by the UIDs of the spares. A successor is on the primary's node, and replaces one spare. */
export function findSuccessors(search: SuccessorSearch): Map<string, Successor> {
  const successors = new Map<string, Successor>();
  const taken = new Set<string>();
  let index: ServiceIndex | undefined;
  for (const { uid, pod, standby, terminating } of search.pods) {
    const { namespace, creationTimestamp: created } = pod.metadata;
    if (!standby || terminating || !created) continue;
    const { primary } = standby;
    const reports = search.reportsOf(primary.node) ?? [];
    // Offline, a deleted primary stays in the reports, but without an origin.
    const current = reports.filter(({ origin }) => origin);
    if (current.length === 0 || current.some((one) => one.uid === primary.uid)) continue;
    index ??= search.index();
    const own = search.ownReports.find((one) => one.uid === uid);
    const workload = workloadOf(namespace, primary.owner, primary.labels);
    const spare = { workload, created, services: servicesOf(own, index) };
    const candidates = reports.filter((one) => !taken.has(one.uid) && succeeds(one.origin, spare));
    const successor = candidates.find(({ state }) => state === 'ready') ?? candidates[0];
    if (!successor) continue;
    taken.add(successor.uid);
    const listed = servicesOf(successor, index);
    successors.set(uid, { uid: successor.uid, isListed: spare.services.every((one) => listed.includes(one)) });
  }
  return successors;
}
