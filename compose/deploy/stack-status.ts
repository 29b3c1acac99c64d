/** `stack ls` and `stack ps`. The fields of the results are printed as JSON, so they must not change. */
import { assessPod, isUnobservedNode } from '../../health/pod-health.js';
import { lastRunOf, waitingOf } from '../../health/container-health.js';
import { combine, isStoppedPart } from '../../health/combine.js';
import { type Assessment, isHealthy } from '../../health/assessment.js';
import { assess } from '../../health/assess.js';
import { hasCode, ignoring } from '../../client/server-error.js';
import { conditionOf } from '../../schemas/meta/conditions.js';
import type { KubeObject, Pod } from '../../schemas/meta/object.js';
import { isStopped } from '../../schemas/stacks/service-actions.js';
import { stackLabels } from '../../schemas/stacks/stack-labels.js';
import { addressesOf, type PublishedAddress } from './addresses.js';
import { describeExit } from './pod-state.js';
import { CLAIM, type StackApi, WORKLOAD_KINDS } from './stack-api.js';
import { hasCondition, isSiteCopy, isTerminating, selectorOf, serviceOf, wantedPods } from './stack-objects.js';
import { templateOf } from './stamp-workloads.js';
import { runsOnce } from '../../schemas/stacks/pod-settings.js';

export interface StackSummary {
  readonly name: string;
  readonly namespace: string;
  readonly services: number;
  /** Services that are rolled out and have all their pods ready, or have completed. */
  readonly ready: number;
  /** Services that `stack stop` has stopped, or that are scaled to zero. */
  readonly stopped: number;
  readonly volumes: number;
  readonly createdAt: string;
}

/** A pod, or a service that has none. */
export interface ContainerSummary {
  readonly service: string;
  readonly pod?: string;
  readonly image: string;
  readonly state: 'pending' | 'running' | 'restarting' | 'exited' | 'stopping' | 'stopped';
  readonly ready: boolean;
  /** The state in words, with its cause. */
  readonly status: string;
  readonly exitCode?: number;
  readonly restarts: number;
  readonly node?: string;
  readonly createdAt: string;
  readonly ports: readonly PublishedAddress[];
}

/** Includes removed stacks whose volumes remain. A user who may not list all namespaces gets those of the default one. */
export async function listStacks(api: StackApi): Promise<StackSummary[]> {
  const read = (from: StackApi) => from.listAll([...WORKLOAD_KINDS, CLAIM], { labelSelector: stackLabels.stack });
  const objects = await read(api).catch((error: unknown) => {
    if (!hasCode(error, 403) || api.namespace !== undefined) throw error;
    return read(api.in(api.client.namespace));
  });
  const stackOf = ({ metadata }: KubeObject) => metadata.labels![stackLabels.stack]!;
  const serviceKeyOf = (object: KubeObject) => `${stackOf(object)} ${object.metadata.namespace} ${serviceOf(object)}`;
  const unobserved = Map.groupBy(await listUnobservedPods(api, { labelSelector: stackLabels.stack }), ({ pod }) =>
    serviceKeyOf(pod),
  );
  const assessService = (workload: KubeObject): Assessment => {
    const ofPods = (unobserved.get(serviceKeyOf(workload)) ?? []).map(({ assessment }) => assessment);
    return combine([assess(workload), ...ofPods]);
  };
  const groups = Map.groupBy(
    objects.filter((object) => !isSiteCopy(object)),
    (object) => `${stackOf(object)} ${object.metadata.namespace}`,
  );
  return [...groups.keys()].toSorted().map((key) => {
    const members = groups.get(key)!;
    const workloads = members.filter(({ kind }) => kind !== CLAIM);
    const assessments = workloads.map(assessService);
    return {
      name: stackOf(members[0]!),
      namespace: members[0]!.metadata.namespace!,
      services: workloads.length,
      ready: assessments.filter(isReady).length,
      stopped: assessments.filter(isStoppedPart).length,
      volumes: members.length - workloads.length,
      createdAt: members.map(({ metadata }) => metadata.creationTimestamp).toSorted()[0]!,
    };
  });
}

const isReady = (assessment: Assessment): boolean => isHealthy(assessment) || assessment.reason === 'Completed';

/** Sorted by service, then by age. Empty if the namespace of `api` has no such stack. */
export async function listContainers(api: StackApi, stack: string): Promise<ContainerSummary[]> {
  const objects = await api.listAll([...WORKLOAD_KINDS, 'Pod', 'Service'], selectorOf(stack));
  const { Pod: pods = [], Service: services = [], ...workloads } = Object.groupBy(objects, ({ kind }) => kind);
  const withoutPods = Object.values(workloads)
    .flatMap((group = []) => group)
    .filter((workload) => !isSiteCopy(workload) && !pods.some((pod) => serviceOf(pod) === serviceOf(workload)));
  const unobserved = new Set((await listUnobservedPods(api, selectorOf(stack))).map(({ pod }) => pod.metadata.uid));
  const ofPods = (pods as Pod[]).map((pod) => ({
    ...summarizePod(pod, services),
    ...(unobserved.has(pod.metadata.uid) && { ready: false, status: 'unknown: its node is not ready' }),
  }));
  return [...ofPods, ...withoutPods.map(summarizeWorkload)].sort((a, b) => (orderOf(a) < orderOf(b) ? -1 : 1));
}

interface AssessedPod {
  readonly pod: Pod;
  readonly assessment: Assessment;
}

/** While a node's runtime is down or hangs, its pods keep their last status, because they may have survived. */
async function listUnobservedPods(api: StackApi, selector: { readonly labelSelector: string }): Promise<AssessedPod[]> {
  const nodes = (await api.listAll(['Node'], {}).catch(ignoring(403))) ?? [];
  const unobserved = new Map(nodes.filter(isUnobservedNode).map((node) => [node.metadata.name, node]));
  if (unobserved.size === 0) return [];
  const pods = ((await api.listAll(['Pod'], selector).catch(ignoring(403))) ?? []) as Pod[];
  return pods
    .map((pod) => ({ pod, assessment: assessPod(pod, unobserved.get(pod.spec.nodeName ?? '')) }))
    .filter(({ assessment }) => assessment.serving === 'unknown');
}

const orderOf = ({ service, createdAt, pod }: ContainerSummary): string => `${service} ${createdAt} ${pod}`;

function summarizePod(pod: Pod, services: readonly KubeObject[]): ContainerSummary {
  const { metadata, spec, status } = pod;
  const service = serviceOf(pod) ?? metadata.name;
  const container = status?.containerStatuses?.[0];
  return {
    service,
    pod: metadata.name,
    image: spec.containers[0]?.image ?? '',
    ...describePod(pod),
    ready: isHealthy(assessPod(pod)),
    restarts: container?.restartCount ?? 0,
    node: spec.nodeName,
    createdAt: metadata.creationTimestamp,
    ports: addressesOf(service, [pod], services),
  };
}

function describePod(pod: Pod): Pick<ContainerSummary, 'state' | 'status' | 'exitCode'> {
  const { phase, reason, conditions, containerStatuses } = pod.status ?? {};
  const container = containerStatuses?.[0];
  if (isTerminating(pod)) return { state: 'stopping', status: 'stopping' };
  if (container?.state?.running) {
    const healthy = pod.spec.containers[0]?.readinessProbe ? 'healthy' : 'running';
    return { state: 'running', status: isHealthy(assessPod(pod)) ? healthy : 'running, not healthy' };
  }
  const last = lastRunOf(container);
  const exit = { status: reason ?? (last ? describeExit(last) : 'failed'), exitCode: last?.exitCode };
  if (phase === 'Succeeded' || phase === 'Failed' || (runsOnce(pod) && last?.exitCode === 0))
    return { state: 'exited', ...exit };
  if (last) return { state: 'restarting', ...exit, status: `${exit.status}; restarting` };
  return {
    state: 'pending',
    status: waitingOf(container)?.reason || conditionOf(conditions, 'PodScheduled')?.reason || 'pending',
  };
}

function summarizeWorkload(workload: KubeObject): ContainerSummary {
  const ended = ['Complete', 'Failed'].find((type) => hasCondition(workload, type));
  const state = ended ? 'exited' : isStopped(workload) || wantedPods(workload) === 0 ? 'stopped' : 'pending';
  const lack = state === 'stopped' ? 'has no replicas' : 'has no pods';
  return {
    service: serviceOf(workload) ?? workload.metadata.name,
    image: templateOf(workload).spec?.containers[0]?.image ?? '',
    state,
    status: ended?.toLowerCase() ?? (isStopped(workload) ? 'stopped' : lack),
    ready: false,
    restarts: 0,
    createdAt: workload.metadata.creationTimestamp,
    ports: [],
  };
}
