/** StatefulSets: https://kubernetes.io/docs/concepts/workloads/controllers/statefulset/. */
import type { ControllerContext } from '../../../../runtime/reconcile/controller.js';
import type { View } from '../../../../runtime/views/view.js';
import { keyOfObject, type ObjectKey, type StatefulSet, type OwnershipInfo } from '../../../../schemas/meta/object.js';
import { objectsView } from '../../object-view.js';
import { FailureBackoff } from '../failure-backoff.js';
import { followPrePullNodes } from '../image-pulls/pull-requests.js';
import { isFinished } from '../../pod-view.js';
import { revisionsOf, revisionsView } from '../revisions.js';
import { decideStateful } from './stateful-decision.js';
import type { StatefulFacts } from './stateful-members.js';
import { ordinalOf, type StatefulPod, statefulPodsView, statefulPodEventMessages } from './stateful-pod.js';
import type { Gather, Workload } from '../workload.js';
import { workloadsView } from '../workload-view.js';

/** Short, because the port or capacity that a node lacks may soon be free again. */
const BACKOFF_MAX_MS = 10_000;

export const statefulSetWorkload: Workload<StatefulSet, StatefulFacts, StatefulPod> = {
  name: 'statefulset-controller',
  owners: workloadsView('statefulsets.apps', 'StatefulSet'),
  pods: statefulPodsView,
  isMember: (owner, { name }) => ordinalOf(owner, name) !== undefined,
  isUntouched: ({ status }) => status?.observedGeneration === undefined,
  eventMessages: statefulPodEventMessages,
  open: openStateful,
  decide: decideStateful,
};

async function openStateful(
  context: ControllerContext,
  owners: View<StatefulSet>,
): Promise<Gather<StatefulSet, StatefulFacts, StatefulPod>> {
  const { views, watchChanges } = context;
  const [revisions, claims, prePullNodes] = await Promise.all([
    views.of(revisionsView),
    views.of(objectsView('persistentvolumeclaims')),
    followPrePullNodes(context, owners),
  ]);
  watchChanges(claims, ({ before, after }) => (before && !after ? claimedBy(owners, before) : []));
  const backoff = new FailureBackoff(BACKOFF_MAX_MS);
  return async ({ owner, pods, nowMs }, client) => {
    const claimant = { type: owners.type, object: owner, selector: owner.spec.selector };
    const known = await revisionsOf(revisions, claimant, client);
    if (!known) return undefined;
    const finished = pods.filter((pod) => isFinished(pod) && !pod.terminating);
    const backoffUntilMs = new Map(
      finished.map(({ uid, name }) => [uid, backoff.backoffUntilMs(`${owner.metadata.uid}/${name}`, [uid], nowMs)]),
    );
    return { revisions: known, claims, backoffUntilMs, prePullNodes };
  };
}

/** Returns the sets that may have been waiting for this claim's deletion, or that now lack it. */
function claimedBy(owners: View<StatefulSet>, { key, namespace = '' }: OwnershipInfo): ObjectKey[] {
  const isOf = ({ metadata, spec }: StatefulSet) =>
    (spec.volumeClaimTemplates ?? []).some((template) =>
      key.startsWith(`${namespace}/${template.metadata?.name}-${metadata.name}-`),
    );
  return [...owners.by('namespace', namespace)].filter(isOf).map(keyOfObject);
}
