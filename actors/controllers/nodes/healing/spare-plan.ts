/** Decides which spares a site needs. Pure. */
import { deepEqual } from '../../../../schemas/meta/deep-equal.js';
import { NO_SPARE_ANNOTATION } from '../../../../schemas/kinds/pod/spares.js';
import type { HealingNode, HealingPod, HealingViews, Spare, Workload } from './healing-views.js';

export interface SiteState {
  /** By name. */
  readonly nodes: ReadonlyMap<string, HealingNode>;
  /** The pods on these nodes by UID, without spares. */
  readonly pods: ReadonlyMap<string, HealingPod>;
  readonly spares: readonly Spare[];
  readonly views: Pick<HealingViews, 'workloadOf' | 'podsOf' | 'hasQuota'>;
}

export interface SparePlan {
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
  const covered = new Set<string>();
  const standIns = new Map<string, number>();
  for (const pod of site.spares.toSorted((a, b) => Number(b.spare.isStarted) - Number(a.spare.isStarted))) {
    const { primary: recorded, isStarted, reason } = pod.spare;
    const primary = pods.get(recorded.uid);
    const isDead = reason === 'PrimaryNodeLost' && nodes.get(recorded.node)?.ready === 'Unknown';
    const hasTakenOver = isDead && pod.isReady && isReady(pod.node);
    // A started spare may be the only copy that serves, and its node may have left the site by a mistyped label.
    const mayStay = pod.node === '' || (nodes.get(pod.node)?.canHeal ?? isStarted);
    if (pod.isFinished || covered.has(recorded.uid) || !mayStay) {
      remove.push(pod);
    } else if (!primary) {
      // Even a dormant one stays, because an offline node may have started it since its last report.
      const workload = site.views.workloadOf(pod);
      if (pod.node === '' || !workload?.replicas || workload.refusal !== undefined) remove.push(pod);
      else if (!takeVacancy(workload, site, standIns)) retire.push(pod);
      // Its successor may have been bound to the dead node before the control plane missed that.
      else if (hasTakenOver)
        evict.push(
          ...site.views
            .podsOf(workload)
            .filter((one) => one.node === recorded.node && !one.spare && !one.wasReady && !one.wantsNoSpare),
        );
    } else if (isStarted && !nodes.has(pod.node) && !findRefusal(primary, site)) {
      // Outside the site, its agent gets no reports of the primary, and would never stop it.
      covered.add(primary.uid);
      if (primary.isReady && isReady(primary.node)) retire.push(pod);
    } else {
      const mayRun = isStarted || !isReady(primary.node);
      const isOutdated = primary.generation !== recorded.generation || !deepEqual(primary.labels, recorded.labels);
      // The nodes of an offline site turn silent one by one, so a neighbor must miss the spare's node too.
      const isMissed = nodes.get(primary.node)?.neighborProblem !== undefined;
      const isStranded = pod.node !== '' && !isReady(pod.node) && isMissed && hasRoom(primary);
      const isWanted = findRefusal(primary, site) === undefined && !isStranded && (mayRun || !isOutdated);
      if (isWanted) covered.add(primary.uid);
      else remove.push(pod);
      if (isWanted && hasTakenOver) evict.push(primary);
    }
  }
  // A pod that is not ready yet may never be, and its images should cross the link once before they do so twice.
  const protect = [...pods.values()].filter(
    (pod) => !covered.has(pod.uid) && pod.isReady && hasRoom(pod) && !findRefusal(pod, site) && !findDelay(pod, site),
  );
  return { protect, remove, retire, evict: [...new Set(evict)] };
}

/** Returns whether the workload lacks more ready pods than `counts` has spares for it, and counts one more. */
function takeVacancy(workload: Workload, { views }: SiteState, counts: Map<string, number>): boolean {
  const others = counts.get(workload.uid) ?? 0;
  counts.set(workload.uid, others + 1);
  return views.podsOf(workload).filter((pod) => pod.isReady && !pod.spare).length + others < workload.replicas;
}
