/** Checks that StatefulSets and DaemonSets have converged to their desired state. */
import type { KubeObject, Node, Pod } from '../../schemas/meta/object.js';
import { isFinishedPod } from './pod-room.js';

type All = (type: string) => readonly KubeObject[];

const isReady = ({ status }: Pod) =>
  status?.conditions?.some(({ type, status: is }) => type === 'Ready' && is === 'True') ?? false;

const podsOf = (all: All, { metadata }: KubeObject) =>
  (all('pods') as readonly Pod[]).filter((pod) =>
    pod.metadata.ownerReferences?.some(({ uid }) => uid === metadata.uid),
  );

/** If a pod cannot be scheduled, the progress of the other pods is not checked here. */
const isStuck = (pod: Pod) => !pod.spec.nodeName && !isFinishedPod(pod);

export function* setProblems(all: All): Iterable<string> {
  for (const set of all('statefulsets.apps')) {
    const names = Array.from({ length: set['spec'].replicas }, (_, i) => `${set.metadata.name}-${i}`);
    yield* problemsOf(set, podsOf(all, set), names, ({ metadata }) => metadata.name);
  }
  const nodes = (all('nodes') as readonly Node[]).map(({ metadata }) => metadata.name);
  for (const set of all('daemonsets.apps')) {
    yield* problemsOf(set, podsOf(all, set), nodes, ({ spec }) => spec.nodeName ?? '');
    const { desiredNumberScheduled, updatedNumberScheduled = 0, numberAvailable = 0 } = set['status'] ?? {};
    const counts = [desiredNumberScheduled, updatedNumberScheduled, numberAvailable];
    if (!podsOf(all, set).some(isStuck) && counts.some((count) => count !== nodes.length))
      yield `${nameOf(set)}: status says ${counts.join(', ')} of ${nodes.length}`;
  }
}

const nameOf = ({ kind, metadata }: KubeObject) => `${kind} ${metadata.namespace}/${metadata.name}`;

/** Each ordinal or node must have one ready pod of the current template. */
function* problemsOf(set: KubeObject, pods: readonly Pod[], places: readonly string[], placeOf: (pod: Pod) => string) {
  const { generation } = set.metadata;
  if (set['status']?.observedGeneration !== generation) yield `${nameOf(set)}: generation ${generation} isn't observed`;
  if (pods.some(isStuck)) return;
  const rolled = set['spec'].template.metadata.annotations?.rolled;
  const isUpToDate = (pod: Pod) => isReady(pod) && pod.metadata.annotations?.['rolled'] === rolled;
  const right = pods.filter(isUpToDate).map(placeOf).sort();
  if (pods.length !== places.length || right.join() !== places.toSorted().join())
    yield `${nameOf(set)}: ${places.join(' ')} desired, but of ${pods.length} pods these are up to date: ${right.join(' ')}`;
}
