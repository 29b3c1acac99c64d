/** Turns steady-state checks into functions that take one sample each. */
import { assessPod } from '../../health/pod-health.js';
import { isHealthy } from '../../health/assessment.js';
import type { ClusterClient } from '../../client/cluster-client.js';
import { pathOf, ResourceTypes } from '../../client/resource-types.js';
import { type LabelSelector, selectorText } from '../../schemas/meta/label-selector.js';
import type { Pod } from '../../schemas/meta/object.js';
import type { Problem, ProblemList } from '../../schemas/problems/problem.js';
import { sampleHttp } from './http-probe.js';
import type { Probe, Sampler } from './monitor.js';
import type { SteadyStateCheck } from './parse-checks.js';

interface Workload {
  readonly spec?: { readonly replicas?: number; readonly selector?: LabelSelector };
  readonly status?: {
    readonly desiredNumberScheduled?: number;
    readonly conditions?: readonly { readonly type: string; readonly status: string; readonly message?: string }[];
  };
}

const intervalMs = 500;
/** Finding problems reads every kind in the namespace. */
const problemsIntervalMs = 2_000;

/** Throws a one-line Error if a check names an unknown type. */
export async function createProbes(
  checks: readonly SteadyStateCheck[],
  client: ClusterClient,
  defaultNamespace: string,
  isDown: (pod: Pod) => boolean,
  isApiExcused: (beganMs: number) => boolean,
): Promise<Probe[]> {
  const types = await ResourceTypes.of(client);
  const samplerOf = (check: SteadyStateCheck): Sampler => {
    const namespace = check.namespace ?? defaultNamespace;
    if (check.kind === 'http') return () => sampleHttp(check, client, namespace);
    if (check.kind === 'noNewProblems') return problemSampler(client, namespace);
    const where = pathOf(types.named(check.object.type), namespace, check.object.name);
    if (check.kind === 'ready')
      return async () => countReady(client, namespace, await client.get(where), check.atLeast, isDown);
    return async () => compareCondition(await client.get(where), check.type, check.status);
  };
  return checks.map((check) => ({
    name: check.name,
    tolerateMs: check.tolerateMs,
    timeoutMs: check.timeoutMs,
    intervalMs: check.kind === 'noNewProblems' ? problemsIntervalMs : intervalMs,
    sample: samplerOf(check),
    isExcused: check.kind === 'http' && 'url' in check.target ? undefined : isApiExcused,
  }));
}

/** Counts the pods themselves: a workload's status goes stale while its controller is down. */
async function countReady(
  client: ClusterClient,
  namespace: string,
  { spec, status }: Workload,
  atLeast: number | undefined,
  isDown: (pod: Pod) => boolean,
): Promise<string | undefined> {
  const labelSelector = selectorText(spec?.selector);
  const desired = spec?.replicas ?? status?.desiredNumberScheduled;
  if (!labelSelector || desired === undefined) return 'it is not a workload with replicas and a pod selector';
  const { items } = await client.get<{ items: Pod[] }>(`/api/v1/namespaces/${namespace}/pods`, { labelSelector });
  const ready = items.filter((pod) => isHealthy(assessPod(pod)) && !isDown(pod)).length;
  // A workload that is scaled to zero proves nothing.
  return ready >= (atLeast ?? Math.max(1, desired)) ? undefined : `${ready} of ${desired} pods are ready`;
}

function compareCondition({ status }: Workload, type: string, wanted: string): string | undefined {
  const condition = status?.conditions?.find((candidate) => candidate.type === type);
  if (!condition) return `it has no condition ${type}`;
  if (condition.status === wanted) return undefined;
  return `${type} is ${condition.status}${condition.message ? `: ${condition.message}` : ''}`;
}

function problemSampler(client: ClusterClient, namespace: string): Sampler {
  const keyOf = ({ owner, reason }: Problem): string => `${owner.kind}/${owner.name}: ${reason}`;
  let known = new Set<string>();
  return async (isBeforeFaults) => {
    const { problems } = await client.get<ProblemList>('/troupe/v1/problems', { namespace, logLines: '0' });
    if (isBeforeFaults) known = new Set(problems.map(keyOf));
    // What a fault does to the application is under test, not the fault itself.
    const found = problems.find((problem) => problem.reason !== 'FaultInjected' && !known.has(keyOf(problem)));
    return found && `${keyOf(found)}: ${found.cause}`;
  };
}
