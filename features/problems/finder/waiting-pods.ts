/** Finds the pods that wait for a machine that has stopped reporting, because they have data or must not run twice. */
import type { CacheEntry } from '../../../runtime/views/resource-cache.js';
import {
  findingsOf,
  isOutvoted,
  type NeighborFindings,
  tallyFindings,
} from '../../../schemas/sites/neighbor-condition.js';
import { isOutOfService } from '../../../schemas/kinds/core/node-failure.js';
import { claimsOf } from '../../../schemas/kinds/pod/pod-claims.js';
import { NO_SPARE_ANNOTATION } from '../../../schemas/kinds/pod/spares.js';
import { directoryOfVolume } from '../../../schemas/kinds/storage/directory-volumes.js';
import {
  controllerOf,
  keyOf,
  type KubeObject,
  type Node,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type Pod,
} from '../../../schemas/meta/object.js';
import { siteOfNode } from '../../../schemas/sites/site.js';
import { shellWord } from '../../../schemas/text/shell-word.js';
import { hasFinished } from '../../../schemas/workloads/drain-rules.js';
import { conditionWith, type Finding, sinceOf } from './finding.js';
import { outageAdviceOf } from './fault-findings.js';
import type { ProblemScope } from './problem-scope.js';

interface NodeState {
  readonly isSilent: boolean;
  /** Only those of a Ready node count. */
  readonly findings: NeighborFindings | undefined;
}

const parsedNodes = new WeakMap<CacheEntry, NodeState>();

function stateOf(entry: CacheEntry): NodeState {
  if (!parsedNodes.has(entry)) {
    const node = entry.object as Node;
    const isSilent = siteOfNode(node) === undefined && conditionWith(node, 'Ready', 'Unknown') !== undefined;
    parsedNodes.set(entry, { isSilent, findings: conditionWith(node, 'Ready', 'True') && findingsOf(node) });
  }
  return parsedNodes.get(entry)!;
}

/** Leaves out the nodes whose pods still run: those of sites, and those that have lost only their agent. */
async function findLostNodes(scope: ProblemScope): Promise<Map<string, Node>> {
  const nodes = await scope.listLookup('nodes');
  const tally = tallyFindings(
    nodes.flatMap((entry) => {
      const { findings } = stateOf(entry);
      return findings ? [[entry.name, findings] as const] : [];
    }),
  );
  const stillAnswers = ({ name }: CacheEntry): boolean => {
    const testimony = tally.get(name);
    return testimony !== undefined && testimony.dissenters > 0 && !isOutvoted(testimony);
  };
  const lost = nodes.filter((entry) => stateOf(entry).isSilent && !stillAnswers(entry));
  return new Map(lost.map(({ name, object }) => [name, object as Node]));
}

/** Returns the pod's claims that have a built-in volume, and its node. The claim's own annotations name that too. */
async function findLocalClaims(scope: ProblemScope, pod: Pod): Promise<{ key: string; node: string }[]> {
  const found: { key: string; node: string }[] = [];
  for (const { key, isEphemeral } of claimsOf(pod)) {
    const claim = (await scope.lookup('persistentvolumeclaims', key)) as PersistentVolumeClaim | undefined;
    const volume = await scope.lookup('persistentvolumes', claim?.spec.volumeName ?? '');
    const node = volume && directoryOfVolume(volume as PersistentVolume)?.nodes[0];
    if (node !== undefined && !isEphemeral) found.push({ key, node });
  }
  return found;
}

const releaseCommand = ({ metadata }: Node): string => `troupe machines release ${shellWord(metadata.name)}`;

const findingFor = (node: Node, texts: Pick<Finding, 'cause' | 'advice' | 'command'>): Finding => ({
  reason: 'WaitsForMachine',
  awaitedNode: node.metadata.name,
  sinceMs: sinceOf(node, conditionWith(node, 'Ready', 'Unknown')),
  ...texts,
  ...outageAdviceOf(node),
});

function waitsForData(node: Node, claims: readonly string[]): Finding {
  const restore = `troupe volume restore ${claims.map(shellWord).join(' ')} --node OTHER_NODE`;
  const cause = `The pod waits for machine ${node.metadata.name}, which has stopped reporting, because its disk has the data of ${claims.join(', ')}.`;
  const loss = 'which loses what was written since';
  if (node.spec?.taints?.some(isOutOfService)) {
    const advice = `Start the machine, or restore the last backup on another node, ${loss}.`;
    return findingFor(node, { cause, advice, command: restore });
  }
  const advice = `Start the machine. If it stays off, release it, and restore the last backup with \`${restore}\`, ${loss}.`;
  return findingFor(node, { cause, advice, command: releaseCommand(node) });
}

const waitsForRelease = (node: Node): Finding =>
  findingFor(node, {
    cause: `The pod waits for machine ${node.metadata.name}, which has stopped reporting. It may still run there, and must not run twice.`,
    advice: 'Start the machine. Or make sure that it is off, and release its pods and CSI volumes.',
    command: releaseCommand(node),
  });

async function lookUpOwner(scope: ProblemScope, type: string, object: KubeObject): Promise<KubeObject | undefined> {
  const reference = controllerOf(object);
  const owner = reference && (await scope.lookup(type, keyOf(object.metadata.namespace, reference.name)));
  return owner?.metadata.uid === reference?.uid ? owner : undefined;
}

/** Such a pod stays until its toleration ends. A Recreate rollout even waits for it to be gone, without end. */
async function blocksReplacement(scope: ProblemScope, pod: Pod): Promise<boolean> {
  const set = await lookUpOwner(scope, 'replicasets.apps', pod);
  const deployment = set && (await lookUpOwner(scope, 'deployments.apps', set));
  const isRecreated = deployment?.['spec'].strategy?.type === 'Recreate' && deployment['spec'].replicas !== 0;
  if (pod.metadata.deletionTimestamp) return isRecreated && set?.['spec'].replicas === 0;
  return isRecreated || [pod, deployment].some((one) => one?.metadata.annotations?.[NO_SPARE_ANNOTATION] !== undefined);
}

async function findWait(scope: ProblemScope, pod: Pod, lost: ReadonlyMap<string, Node>): Promise<Finding | undefined> {
  const owner = controllerOf(pod)?.kind;
  if (hasFinished(pod) || owner === 'DaemonSet') return undefined;
  const stranded = (await findLocalClaims(scope, pod)).filter(({ node }) => lost.has(node));
  const claims = stranded.map(({ key }) => key);
  if (stranded[0]) return waitsForData(lost.get(stranded[0].node)!, claims);
  const node = lost.get(pod.spec.nodeName ?? '');
  if (!node || node.spec?.taints?.some(isOutOfService)) return undefined;
  // Other controllers have replaced a deleted pod already.
  const hasVolume = claimsOf(pod).length > 0 && !pod.metadata.deletionTimestamp;
  const waits = owner === 'StatefulSet' || hasVolume || (await blocksReplacement(scope, pod));
  return waits ? waitsForRelease(node) : undefined;
}

export async function findWaitingPods(scope: ProblemScope): Promise<[CacheEntry, Finding][]> {
  const lost = await findLostNodes(scope);
  if (lost.size === 0) return [];
  const found: [CacheEntry, Finding][] = [];
  for (const entry of await scope.list('pods')) {
    const node = entry.fields?.['spec.nodeName'];
    const finding = !node || lost.has(node) ? await findWait(scope, entry.object as Pod, lost) : undefined;
    if (finding) found.push([entry, finding]);
  }
  return found;
}

/** The garbage collector leaves these for a minute, in case their node registers again. */
export async function findPodsOfRemovedNodes(scope: ProblemScope, nowMs: number): Promise<[CacheEntry, Finding][]> {
  const nodes = await scope.load('nodes');
  return (await scope.list('pods')).flatMap((entry): [CacheEntry, Finding][] => {
    const { 'spec.nodeName': node, 'status.phase': phase } = entry.fields ?? {};
    if (!node || phase !== 'Running' || nodes?.get(node) || entry.ties.deletionTimestamp) return [];
    if (controllerOf({ metadata: entry.ties })?.kind === 'DaemonSet') return [];
    const cause = `Its node ${node} has been removed, so the pod's status is outdated.`;
    const advice = 'Wait a minute for its replacement, or delete the pod.';
    return [[entry, { reason: 'NotReady', sinceMs: nowMs, cause, advice }]];
  });
}
