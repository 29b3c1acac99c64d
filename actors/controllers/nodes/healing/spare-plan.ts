/** Decides which spares a site needs. Pure. */
import { deepEqual } from '../../../../schemas/meta/deep-equal.js';
import { NO_SPARE_ANNOTATION, STANDBY } from '../../../../schemas/kinds/pod/spares.js';
import type { HealingNode, HealingPod, HealingViews, Spare, Workload } from './healing-views.js';

export interface SiteState {
  /** By name. */
  readonly nodes: ReadonlyMap<string, HealingNode>;
  /** The pods on these nodes by UID, without spares. */
  readonly pods: ReadonlyMap<string, HealingPod>;
  readonly spares: readonly Spare[];
  readonly views: Pick<HealingViews, 'workloadOf' | 'podsOf' | 'hasQuota' | 'isSilent'>;
}

/** A prepared spare whose primary has been replaced, and the pod that it is to stand in for. */
export interface HandOver {
  readonly spare: Spare;
  readonly heir: HealingPod;
}

export interface SparePlan {
  readonly handOver: readonly HandOver[];
  /** The pods that lack a spare. */
  readonly protect: readonly HealingPod[];
  readonly remove: readonly Spare[];
  /** The spares whose successors are ready, and those outside the site whose primaries are. */
  readonly retire: readonly Spare[];
  /** The pods whose node neither the control plane nor a neighbor hears, and whose spare has taken over. */
  readonly evict: readonly HealingPod[];
}

/** Returns why the pod gets no spare, as far as its metadata and its workload tell. */
export function findRefusal(pod: HealingPod, { views, nodes }: SiteState): string | undefined {
  if (pod.wantsNoSpare) return `it has the annotation ${NO_SPARE_ANNOTATION}`;
  const workload = views.workloadOf(pod);
  if (!workload) return 'only pods of Deployments, ReplicaSets and ReplicationControllers get spares';
  return workload.refusal ?? (nodes.get(pod.node)?.canHeal ? undefined : `node ${pod.node} does not support healing`);
}

/** No quota counts a spare that outlives its primary, so a namespace with a quota must not collect them. */
export function findDelay({ namespace }: HealingPod, { views, spares, pods, nodes }: SiteState): string | undefined {
  if (!views.hasQuota(namespace)) return undefined;
  const orphan = spares.find(
    (one) =>
      one.namespace === namespace &&
      one.spare.isStarted &&
      nodes.get(one.node)?.ready !== 'Unknown' &&
      !pods.has(one.spare.primary.uid),
  );
  return orphan && `it gets a spare once ${orphan.name}, which runs outside the quota, has been replaced`;
}

export function planSpares(site: SiteState): SparePlan {
  const { nodes, pods } = site;
  const isReady = (node: string): boolean => nodes.get(node)?.ready === 'True';
  const hasRoom = (pod: HealingPod): boolean =>
    isReady(pod.node) && [...nodes.values()].some(({ name, canHeal }) => canHeal && isReady(name) && name !== pod.node);
  const [remove, retire, evict]: [Spare[], Spare[], HealingPod[]] = [[], [], []];
  const handOver: HandOver[] = [];
  // The UIDs of the pods that have a current spare, and of those that have an outdated one.
  const [covered, bridged] = [new Set<string>(), new Set<string>()];
  const standIns = new Map<string, number>();
  for (const pod of site.spares.toSorted((a, b) => usefulnessOf(b) - usefulnessOf(a))) {
    const { primary: recorded, isStarted, reason } = pod.spare;
    const primary = pods.get(recorded.uid);
    const isDead = reason === 'PrimaryNodeLost' && nodes.get(recorded.node)?.ready === 'Unknown';
    const hasTakenOver = isDead && pod.isReady && isReady(pod.node);
    // A started spare may be the only copy that serves, and its node may have left the site by a mistyped label.
    // A silent node may have started it since its last report.
    const mayServe = isStarted || site.views.isSilent(pod.node);
    const mayStay = pod.node === '' || (nodes.get(pod.node)?.canHeal ?? mayServe);
    const peers = primary && isOutdated(pod, primary) ? bridged : covered;
    if (pod.isFinished || peers.has(recorded.uid) || !mayStay) {
      remove.push(pod);
    } else if (!primary) {
      // Even a dormant one stays, because an offline node may have started it since its last report.
      const workload = site.views.workloadOf(pod);
      if (pod.node === '' || !workload?.replicas || workload.refusal !== undefined) remove.push(pod);
      else if (!takeVacancy(workload, site, standIns)) {
        const heir = findHeir(pod, workload, site, handOver);
        if (heir) handOver.push({ spare: pod, heir });
        else retire.push(pod);
      } else if (hasTakenOver)
        // Its successor may have been bound to the dead node before the control plane missed that.
        evict.push(
          ...site.views
            .podsOf(workload)
            .filter((one) => one.node === recorded.node && !one.spare && !one.wasReady && !one.wantsNoSpare),
        );
    } else if (mayServe && !nodes.has(pod.node) && !findRefusal(primary, site)) {
      // Outside the site, its agent gets no reports of the primary, and would never stop it.
      if (isStarted) covered.add(primary.uid);
      if (primary.isReady && isReady(primary.node)) retire.push(pod);
    } else {
      const mayRun = isStarted || !isReady(primary.node);
      const isSuperseded = peers === bridged && !awaitsSuccessor(primary, site);
      // The nodes of an offline site turn silent one by one, so a neighbor must miss the spare's node too.
      const isMissed = nodes.get(primary.node)?.neighborProblem !== undefined;
      const isStranded = pod.node !== '' && !isReady(pod.node) && isMissed && hasRoom(primary);
      const isWanted = findRefusal(primary, site) === undefined && !isStranded && (mayRun || !isSuperseded);
      if (isWanted) peers.add(primary.uid);
      else remove.push(pod);
      if (isWanted && hasTakenOver) evict.push(primary);
    }
  }
  // A pod that is not ready yet may never be, and its images should cross the link once before they do so twice.
  const protect = [...pods.values()].filter(
    (pod) => !covered.has(pod.uid) && pod.isReady && hasRoom(pod) && !findRefusal(pod, site) && !findDelay(pod, site),
  );
  return { protect, remove, retire, handOver, evict: [...new Set(evict)] };
}

const usefulnessOf = ({ isReady, spare }: Spare): number => (isReady ? 2 : Number(spare.isStarted));

const isOutdated = ({ spare: { primary: recorded } }: Spare, primary: HealingPod): boolean =>
  primary.generation !== recorded.generation || !deepEqual(primary.labels, recorded.labels);

const sparesOf = ({ uid }: HealingPod, { spares }: SiteState): Spare[] =>
  spares.filter(({ spare, isFinished }) => spare.primary.uid === uid && !isFinished);

const isPrepared = ({ spare }: Spare): boolean => spare.isStarted || spare.reason === STANDBY;

/** Whether the pod's current spare is still to come. One that fits nowhere may need the outdated spare's room. */
function awaitsSuccessor(pod: HealingPod, site: SiteState): boolean {
  const successor = sparesOf(pod, site).find((spare) => !isOutdated(spare, pod));
  const isUnschedulable = successor?.node === '' && successor.spare.message !== undefined;
  return !successor || !(isPrepared(successor) || isUnschedulable);
}

/** Returns a ready pod of the workload that is unprotected without this spare, preferably on its primary's node. */
function findHeir(
  spare: Spare,
  workload: Workload,
  site: SiteState,
  taken: readonly HandOver[],
): HealingPod | undefined {
  // A silent node may have started the spare since its last report.
  if (spare.spare.reason !== STANDBY || site.nodes.get(spare.node)?.ready !== 'True') return undefined;
  const isUnprotected = (pod: HealingPod): boolean =>
    !taken.some(({ heir }) => heir.uid === pod.uid) &&
    sparesOf(pod, site).every((own) => !isPrepared(own) && !isOutdated(own, pod));
  const heirs = site.views
    .podsOf(workload)
    .filter((pod) => site.pods.has(pod.uid) && pod.isReady && !findRefusal(pod, site) && isUnprotected(pod));
  return heirs.find(({ node }) => node === spare.spare.primary.node) ?? heirs[0];
}

/** Returns whether the workload lacks more ready pods than `counts` has spares for it, and counts one more. */
function takeVacancy(workload: Workload, { views }: SiteState, counts: Map<string, number>): boolean {
  const others = counts.get(workload.uid) ?? 0;
  counts.set(workload.uid, others + 1);
  return views.podsOf(workload).filter((pod) => pod.isReady && !pod.spare).length + others < workload.replicas;
}
