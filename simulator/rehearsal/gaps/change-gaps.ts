/** Finds the consequences of a question that no run shows, by comparing its objects with the copy. Pure. */
import { startErrorOf } from '../../../actors/controllers/workloads/stateful-set/stateful-pod.js';
import { kindOfObject } from '../../../schemas/kind-registry.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import { keyOfObject, type KubeObject, type Pod } from '../../../schemas/meta/object.js';
import { BUDGETS } from '../model/budgets.js';
import {
  idOf,
  NO_REMARKS,
  type ObjectStep,
  type Question,
  type Remarks,
  requiredEntries,
  type Untried,
  type Write,
} from '../model/cluster-copy.js';
import type { ClusterState } from '../model/cluster-state.js';
import { type Doubt, doubt, present } from '../model/doubts.js';
import { nextPodOf, templateOf } from '../model/templates.js';
import { WORKLOAD_TYPES } from '../model/workloads.js';
import { type Hook, isOptional } from './admission-hooks.js';
import { doubtOfSecretKey, findFederation, matchHooks } from './gaps.js';
import { findBrokenBackends, findUnknownClasses, findUsedNodePorts } from './routing-problems.js';
import { findJoinedServices, findLabelDoubts } from './selected-labels.js';
import { findUnjudgedServices } from './unjudged-services.js';

/** The deletion of another type can harm pods later, or from within. */
const PREDICTED_DELETIONS = [...WORKLOAD_TYPES, BUDGETS, 'pods', 'nodes', 'resourcequotas', 'services'];

/** Includes the remarks that the step came with. Its own problems are left to each run. */
export function findRemarks(question: Question, initial: ClusterState, hooks: readonly Hook[]): Remarks {
  const remarks = 'objects' in question ? examineStep(question, initial, hooks) : NO_REMARKS;
  const unreadable = initial.copy.unreadable.map((type) =>
    doubt('unreadable', type, `this type could not be listed: ${type}`),
  );
  const cordons = (question.action === 'drain' ? question.nodes : []).flatMap((name) => {
    const { labels } = initial.of('nodes').get(name)!.metadata;
    return matchHooks(hooks, { operation: 'UPDATE', group: '', resource: 'nodes', labels }, initial);
  });
  const services = findUnjudgedServices(
    question,
    initial,
    'objects' in question ? listRollouts(question, initial) : [],
  );
  return { ...remarks, doubts: [...unreadable, ...cordons, ...services, ...remarks.doubts] };
}

/** A run has Troupe's controller, which replaces an outdated pod that cannot start. That of Kubernetes waits for it. */
function findBlockedStatefulSets(step: ObjectStep, initial: ClusterState): string[] {
  return listRollouts(step, initial).flatMap((object) => {
    const { podManagementPolicy, updateStrategy, replicas, ordinals } = object['spec'] ?? {};
    if (initial.copy.isTroupe || object.kind !== 'StatefulSet') return [];
    if (podManagementPolicy === 'Parallel' || updateStrategy?.type === 'OnDelete') return [];
    const pods = [...(initial.workloads.all.get(idOf(object))?.pods.values() ?? [])];
    const stays = ({ metadata: { name, deletionTimestamp } }: Pod): boolean =>
      !deletionTimestamp && Number(name.split('-').at(-1)) < (ordinals?.start ?? 0) + replicas;
    const unready = pods.find((pod) => stays(pod) && startErrorOf(pod))?.metadata.name;
    return unready ? [`the rollout of ${idOf(object)} waits until its pod ${unready} is ready or deleted`] : [];
  });
}

function examineStep(step: ObjectStep, initial: ClusterState, hooks: readonly Hook[]): Remarks {
  const isApply = step.action === 'apply';
  const pairs = step.objects.map((object) => ({ object, old: findOld(object, initial) }));
  const writes = listWrites(step, initial);
  // Gaps matches the required hooks with the pods that a run creates.
  const required = hooks.filter((hook) => !isOptional(hook));
  const doubts = present<Doubt>([
    ...step.doubts,
    ...findLostSecretKeys(step, initial),
    ...findUnknownClasses(step, initial),
    ...writes.flatMap((write) => (isPodCreation(write) ? [] : matchHooks(required, write, initial))),
    ...writes.map(({ namespace }) => findFederation(namespace, initial)),
    ...pairs.flatMap(({ object, old }) =>
      isApply ? findLabelDoubts(object, old, initial, hooks) : findDeletionDoubts(object),
    ),
  ]);
  const untried = [
    ...step.untried,
    ...listRollouts(step, initial).flatMap((it) => findJoinedServices(it, findOld(it, initial), initial)),
  ];
  const problemFinders = isApply ? [findBrokenBackends, findUsedNodePorts, findBlockedStatefulSets] : [];
  const problems = problemFinders.flatMap((find) => find(step, initial));
  return { problems, doubts, untried: mergeByObject(untried), warnings: step.warnings };
}

/** Running pods keep such a key, but the next ones need it. A Secret without any key is there for a program to fill. */
function findLostSecretKeys({ objects, keys }: ObjectStep, { workloads }: ClusterState): Doubt[] {
  const existing = [...workloads.all.values()].flatMap(({ object, kind }) =>
    object && kind !== 'Job' ? [object] : [],
  );
  const afterStep = new Map([...existing, ...objects].map((object) => [idOf(object), object]));
  return [...afterStep.values()]
    .flatMap((object) => requiredEntries(nextPodOf(object)))
    .filter(({ source, key }) => source.startsWith('Secret') && keys[source]?.length && !keys[source].includes(key))
    .map(doubtOfSecretKey);
}

const findOld = (object: KubeObject, initial: ClusterState): KubeObject | undefined =>
  initial.of(kindOfObject(object)!.type).get(keyOfObject(object));

const isPodCreation = ({ operation, resource }: Write): boolean => operation === 'CREATE' && resource === 'pods';

const listRollouts = ({ action, objects }: ObjectStep, initial: ClusterState): KubeObject[] =>
  objects.filter((it) => action === 'apply' && !deepEqual(templateOf(it), templateOf(findOld(it, initial))));

/** Includes what controllers write for each new template. */
function listWrites(step: ObjectStep, initial: ClusterState): Write[] {
  const writes = Object.values(step.writes);
  for (const object of listRollouts(step, initial)) {
    const { labels } = templateOf(object)?.metadata ?? {};
    const write = { operation: 'CREATE', namespace: object.metadata.namespace, labels } as const;
    writes.push({ ...write, group: '', resource: 'pods' });
    if (object.kind === 'Deployment') writes.push({ ...write, group: 'apps', resource: 'replicasets' });
  }
  return writes;
}

/** The optional webhooks that see a change. They count as untried, unless they are accepted. */
export function findOptionalHooks(question: Question, initial: ClusterState, hooks: readonly Hook[]): Doubt[] {
  const writes = 'objects' in question ? listWrites(question, initial) : [];
  return writes.flatMap((write) => matchHooks(hooks.filter(isOptional), write, initial));
}

function findDeletionDoubts(object: KubeObject): Doubt[] {
  if (PREDICTED_DELETIONS.includes(kindOfObject(object)!.type)) return [];
  const text = `not everything that depends on ${object.kind} ${keyOfObject(object)} is simulated`;
  return [doubt('object', idOf(object), text)];
}

function mergeByObject(untried: readonly Untried[]): Untried[] {
  return [...Map.groupBy(untried, ({ object }) => object)].map(([object, all]) => ({
    object,
    fields: [...new Set(all.flatMap(({ fields }) => fields))],
  }));
}
