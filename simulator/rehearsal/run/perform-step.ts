/** Does to the copy what the user or the failure would do to the cluster, and waits for the consequences. */
import { StatusError } from '../../../schemas/errors.js';
import { kindOfObject } from '../../../schemas/kind-registry.js';
import { CONTROL_PLANE_LABEL } from '../../../schemas/kinds/core/node-labels.js';
import { matchesSelector } from '../../../schemas/meta/label-selector.js';
import {
  keyOfObject,
  type KubeObject,
  type Node,
  type Pod,
  type PodDisruptionBudget,
  type Service,
} from '../../../schemas/meta/object.js';
import { parseTime } from '../../../schemas/meta/time.js';
import { hasFinished, staysOnNode } from '../../../schemas/workloads/drain-rules.js';
import { isStoredType, objectsOf, type Step } from '../model/cluster-copy.js';
import { doubt } from '../model/doubts.js';
import type { Run } from './run.js';
import { reportLostNeighbors } from './neighbors.js';

/** K3s and RKE2 can run etcd on nodes of its own. */
export const QUORUM_LABELS = [CONTROL_PLANE_LABEL, 'node-role.kubernetes.io/etcd'];

const VOTERS_UNKNOWN =
  'the control plane keeps working only if most voting control-plane nodes remain, which `troupe machines` shows';

export async function performStep(run: Run, step: Step): Promise<void> {
  if ('nodes' in step) return (step.action === 'drain' ? drain : lose)(run, step.nodes);
  run.problems.push(...step.problems);
  await (step.action === 'apply' ? apply : remove)(run, step.objects);
  for (const [key, { metadata }] of run.initial.of('persistentvolumeclaims')) {
    const isEphemeral = metadata.ownerReferences?.[0]?.kind === 'Pod';
    const namespace = run.initial.of('namespaces').get(metadata.namespace!)?.metadata;
    const wasGoing = !!metadata.deletionTimestamp || !!namespace?.deletionTimestamp;
    if (!isEphemeral && !wasGoing && run.state.of('persistentvolumeclaims').get(key)?.metadata.uid !== metadata.uid)
      run.problems.push(`claim ${key} is deleted, and its data may be too`);
  }
}

/** Resolves with the API's message if it refuses the request. */
const refusalOf = (request: Promise<unknown>): Promise<string | undefined> =>
  request.then(
    () => undefined,
    (error: Error) => (error instanceof StatusError ? error.message : Promise.reject(error)),
  );

async function drain(run: Run, nodes: readonly string[]): Promise<void> {
  const { client, state } = run;
  const cordon = (node: Node): Node => ({ ...node, spec: { ...node.spec, unschedulable: true } });
  for (const name of nodes) await client.update('nodes', name, state.of('nodes').get(name)!.metadata.uid, cordon);
  const drained = new Set(nodes);
  const isOnNodes = (pod: Pod) => drained.has(pod.spec.nodeName ?? '') && !staysOnNode(pod) && !hasFinished(pod);
  const listPods = () => [...state.of<Pod>('pods').values()].filter(isOnNodes);
  const first = new Set(listPods().map(({ metadata }) => metadata.uid));
  const eviction = { reason: 'EvictionByEvictionAPI', message: 'Eviction API: evicting' };
  await run.settle(async () => {
    for (const pod of listPods()) {
      const { uid, deletionTimestamp } = pod.metadata;
      if (first.has(uid) && !deletionTimestamp)
        await refusalOf(client.evictWithinBudgets(keyOfObject(pod), { ...eviction, preconditions: { uid } }));
    }
  });
  for (const pod of listPods()) {
    const { uid } = pod.metadata;
    const cause = first.has(uid) ? describeBlocker(run, pod) : 'its new pod returns to the cordoned node';
    run.blockers.set(state.workloads.byUid.get(uid), cause);
  }
}

function describeBlocker({ state }: Run, { metadata }: Pod): string {
  if (metadata.deletionTimestamp) return `pod ${metadata.name} does not finish terminating`;
  const names = objectsOf<PodDisruptionBudget>(state.copy, 'poddisruptionbudgets.policy')
    .filter((budget) => budget.metadata.namespace === metadata.namespace)
    .filter(({ spec }) => matchesSelector(spec?.selector, metadata.labels))
    .map((budget) => budget.metadata.name);
  if (names.length > 1) return `a pod with several PodDisruptionBudgets cannot be evicted (${names.join(', ')})`;
  return names[0] ? `PodDisruptionBudget ${names[0]} allows no disruption` : 'its eviction is refused';
}

async function lose(run: Run, nodes: readonly string[]): Promise<void> {
  run.stopNodes(nodes);
  if (!QUORUM_LABELS.every((label) => checkQuorum(run, nodes, label))) return run.controlPlane.kill();
  await reportLostNeighbors(run, nodes);
  await run.settle();
}

/** Returns whether most nodes with the label outlive `nodes`, and records the problem if not. */
function checkQuorum(run: Run, nodes: readonly string[], label: string): boolean {
  const members = objectsOf<Node>(run.state.copy, 'nodes')
    .filter(({ metadata }) => metadata.labels?.[label] !== undefined)
    .sort((a, b) => parseTime(a.metadata.creationTimestamp) - parseTime(b.metadata.creationTimestamp))
    .map(({ metadata }) => metadata.name);
  const down = members.filter((name) => !run.state.liveNodes.has(name));
  if (!down.some((name) => nodes.includes(name))) return true;
  if (2 * down.length >= members.length) {
    run.problems.push(`the control plane loses its quorum (${down.length} of ${members.length} nodes are down)`);
    return false;
  }
  // Either the first node or three nodes vote. Troupe records which in Secrets.
  if (run.state.copy.isTroupe && (down.length > 1 || down[0] === members[0]))
    run.doubts.push(doubt('control-plane', '', VOTERS_UNKNOWN));
  return true;
}

/** The message about an immutable template quotes it, and that of a copy differs from the user's. */
const withoutCopiedValue = (refusal: string): string => refusal.replace(/ \{".*\}:/s, '');

async function apply(run: Run, objects: readonly KubeObject[]): Promise<void> {
  for (const object of objects) {
    const [{ type }, key] = [kindOfObject(object)!, keyOfObject(object)];
    if (type === 'services') run.services.recordService(object as Service, false);
    if (!isStoredType(type)) continue;
    const { labels, annotations } = object.metadata;
    const change = ({ metadata }: KubeObject) => ({ ...object, metadata: { ...metadata, labels, annotations } });
    const uid = run.state.of(type).get(key)?.metadata.uid;
    const refusal = await refusalOf(uid ? run.client.update(type, key, uid, change) : run.client.create(type, object));
    if (refusal) run.problems.push(`${object.kind} ${key} is refused: ${withoutCopiedValue(refusal)}`);
  }
  await run.settle();
}

async function remove(run: Run, objects: readonly KubeObject[]): Promise<void> {
  const accepted: KubeObject[] = [];
  for (const object of objects) {
    const [{ type }, key] = [kindOfObject(object)!, keyOfObject(object)];
    if (type === 'services') run.services.recordService(object as Service, true);
    if (!isStoredType(type)) continue;
    const refusal = await refusalOf(run.client.delete(type, key, { propagationPolicy: 'Background' }));
    if (refusal) run.problems.push(`the deletion of ${object.kind} ${key} is refused: ${refusal}`);
    else accepted.push(object);
    if (type !== 'nodes') continue;
    run.stopNodes([key]);
    if (QUORUM_LABELS.some((label) => object.metadata.labels?.[label] !== undefined))
      run.doubts.push(doubt('control-plane', '', `the removal of ${key} from the control plane is not simulated`));
  }
  await run.settle();
  for (const object of accepted) {
    const left = run.state.of(kindOfObject(object)!.type).get(keyOfObject(object))?.metadata;
    const cause = left?.finalizers?.join(', ') ?? 'its pods or contents';
    if (left?.uid === object.metadata.uid)
      run.problems.push(`the deletion of ${object.kind} ${keyOfObject(object)} waits for ${cause}`);
  }
}
