/** What a node computes for a pod: its cgroup resources and its status. */
import { conditionsOf } from '../../../../../node-agent/pod/pod-conditions.js';
import { phaseOf } from '../../../../../node-agent/pod/pod-phase.js';
import { cpuQuotaOf, cpuSharesOf } from '../../../../../node-agent/cgroups/cgroup-parent.js';
import { podCgroupResourcesOf } from '../../../../../schemas/kinds/pod/pod-cgroup-resources.js';
import type { Condition, Container, ContainerStatus, Pod } from '../../../../../schemas/meta/object.js';
import { type Mechanism, oneOf, type Pick, picksFor, someOf } from '../mechanism.js';

const upTo = <T>(pick: Pick, least: number, most: number, one: (index: number) => T): T[] =>
  Array.from({ length: least + pick(most - least + 1) }, (_, i) => one(i));

const AMOUNTS = {
  cpu: ['0', '1m', '5m', '100m', '250m', '1', '1.5', '300'],
  memory: ['0', '1', '4Mi', '100M', '1Gi', '1.5Gi'],
} as const;

function amounts(pick: Pick): object {
  const cpu = pick(3) > 0 && { cpu: oneOf(pick, AMOUNTS.cpu) };
  return { ...cpu, ...(pick(3) > 0 && { memory: oneOf(pick, AMOUNTS.memory) }) };
}

function resources(pick: Pick): object {
  const limits = amounts(pick);
  const kind = pick(4);
  return kind === 0 ? {} : { limits, requests: kind === 1 ? limits : kind === 2 ? amounts(pick) : {} };
}

export const podShares: Mechanism<Pod> = {
  name: 'pod-shares',
  program: 'kubelet',
  cases: 4_000,
  ask(number) {
    const pick = picksFor(number, this.name);
    const container = (name: string) => ({ name, resources: resources(pick) });
    const initContainers = upTo(pick, 0, 2, (i) => ({
      ...container(`i${i}`),
      ...(pick(2) === 0 && { restartPolicy: 'Always' }),
    }));
    const spec = {
      containers: upTo(pick, 1, 3, (i) => container(`c${i}`)),
      initContainers,
      ...(pick(4) === 0 && { resources: { requests: { cpu: '1' }, limits: amounts(pick) } }),
      ...(pick(4) === 0 && { overhead: amounts(pick) }),
    };
    return { metadata: { name: 'p' }, spec } as unknown as Pod;
  },
  answer(pod) {
    const { cpuMillis, cpuMillisMax, memoryBytesMax } = podCgroupResourcesOf(pod);
    return `${cpuSharesOf(cpuMillis)} ${cpuQuotaOf(cpuMillisMax ?? 0) ?? 0} ${memoryBytesMax ?? 0}`;
  },
};

const POLICIES = ['Always', 'OnFailure', 'Never'] as const;

function status(pick: Pick, name: string): ContainerStatus {
  const terminated = { exitCode: oneOf(pick, [0, 0, 1, 3]), reason: 'x' };
  const lastState = pick(2) === 0 ? {} : { terminated };
  const isRunning = pick(3) === 0;
  const state = isRunning ? { running: {} } : pick(2) === 0 ? { terminated } : { waiting: { reason: 'x' } };
  const started = isRunning && pick(3) > 0;
  return { name, state, lastState, started, ready: started && pick(3) > 0 } as unknown as ContainerStatus;
}

function container(pick: Pick, name: string, own: readonly (string | undefined)[]): Container {
  const restartPolicy = oneOf(pick, own);
  const exitCodes = { operator: oneOf(pick, ['In', 'NotIn']), values: [oneOf(pick, [1, 3])] };
  const rules = restartPolicy && restartPolicy !== 'Always' && pick(3) === 0;
  return {
    name,
    ...(restartPolicy && { restartPolicy }),
    ...(rules && { restartPolicyRules: [{ action: 'Restart', exitCodes }] }),
  } as Container;
}

const TOLD = { sandboxReady: true, transient: {} };
const TIME = '2026-01-01T00:00:00Z';

export const podStatuses: Mechanism<Pod> = {
  name: 'pod-statuses',
  program: 'kubelet',
  cases: 8_000,
  ask(number) {
    const pick = picksFor(number, this.name);
    const containers = upTo(pick, 1, 3, (i) => container(pick, `c${i}`, [undefined, undefined, undefined, 'Never']));
    const initContainers = upTo(pick, 0, 2, (i) => container(pick, `i${i}`, [undefined, undefined, 'Always', 'Never']));
    const readinessGates = upTo(pick, 0, 1, () => ({ conditionType: 'a/b' }));
    const types = ['a/b', 'Initialized'];
    const conditions = someOf(pick, types).map((type) => ({ type, status: oneOf(pick, ['True', 'False']) }));
    return {
      metadata: { name: 'p' },
      spec: { restartPolicy: oneOf(pick, POLICIES), containers, initContainers, readinessGates },
      status: {
        conditions,
        containerStatuses: containers.map(({ name }) => status(pick, name)),
        initContainerStatuses: initContainers.map(({ name }) => status(pick, name)),
      },
    } as unknown as Pod;
  },
  answer(pod) {
    const { containerStatuses = [], initContainerStatuses = [], conditions: before = [] } = pod.status!;
    const all = [...initContainerStatuses, ...containerStatuses] as ContainerStatus[];
    const statuses = new Map(all.map((one) => [one.name, one]));
    const phase = phaseOf(pod, statuses, false);
    const conditions = conditionsOf(pod, phase, statuses, TOLD, before as Condition[], TIME).slice(1, 4);
    const lines = conditions.map((one) => `${one.type} ${one.status} ${one.reason ?? ''} ${one.message ?? ''}`);
    return [phase, ...lines].join('\n');
  },
};
