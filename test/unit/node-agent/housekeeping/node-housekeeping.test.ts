/** Tests node-pressure eviction with a complete agent and control plane in virtual time. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import type { MachineGauge } from '../../../../node-agent/housekeeping/machine-gauge.js';
import { NodeHousekeeping } from '../../../../node-agent/housekeeping/node-housekeeping.js';
import { type Observations, parseThresholds } from '../../../../node-agent/housekeeping/thresholds.js';
import type { UsageReader } from '../../../../node-agent/cgroups/usage.js';
import { type LinkStage, startLinkStage } from '../../actors/node-links/link-stage.js';

const NOTHING = { cpuSeconds: 0, memoryBytes: 0, rssBytes: 0, swapBytes: 0 };

interface Machine {
  readonly stage: LinkStage;
  /** Memory usage in bytes, by pod name. */
  readonly uses: Record<string, number>;
  availableMemory: number;
}

async function startMachine(t: ExecutionContext): Promise<Machine> {
  const dataDirectory = mkdtempSync(join(tmpdir(), 'troupe-upkeep-'));
  t.teardown(() => rmSync(dataDirectory, { recursive: true }));
  const machine = { uses: {} as Record<string, number>, availableMemory: 1_000 };
  const gauge: MachineGauge = {
    observe: async (): Promise<Observations> => ({
      'memory.available': { capacity: 1_000, available: machine.availableMemory },
    }),
    hasImageDisk: () => false,
    sizesOf: async () => new Map(),
  };
  const reader = {
    pod: async ({ pod }: { pod: { metadata: { name: string } } }) => {
      const whole = { ...NOTHING, workingSetBytes: machine.uses[pod.metadata.name] ?? 0 };
      return { whole, containers: [whole], network: [] };
    },
  } as unknown as UsageReader;
  const options = { dataDirectory, gauge, thresholds: parseThresholds('memory.available<100') };
  const print = () => {};
  const images = { highPercent: 85, lowPercent: 80 };
  const stage = await startLinkStage({
    care: async (agent) =>
      new NodeHousekeeping({ ...options, images, print }, { ...agent, host: { usage: async () => reader } as never }),
  });
  return Object.assign(machine, { stage });
}

const condition = ({ stage }: Machine, type: string) =>
  stage.node('node-a')!.status!.conditions!.find((one) => one.type === type)?.status;

test('memory pressure evicts the pod furthest over its request, and new pods are rejected for a while', async (t) => {
  const machine = await startMachine(t);
  const { stage, uses } = machine;
  const requests = (memory: string) => ({
    containers: [{ name: 'c', image: 'app:1', resources: { requests: { memory } } }],
  });
  const priorityClass = { apiVersion: 'scheduling.k8s.io/v1', kind: 'PriorityClass', value: 2_000_000_000 };
  await stage.controlPlane.ensure([{ ...priorityClass, metadata: { name: 'system-cluster-critical' } }]);
  await stage.createPod('modest', 'node-a', requests('900'));
  await stage.createPod('greedy', 'node-a', requests('100'));
  await stage.createPod('critical', 'node-a', {
    priority: 2_000_000_000,
    priorityClassName: 'system-cluster-critical',
  });
  await stage.until(() => ['modest', 'greedy'].every((name) => stage.pod(name)?.status?.phase === 'Running'));
  Object.assign(uses, { modest: 800, greedy: 400, critical: 5_000 });
  machine.availableMemory = 50;
  await stage.until(() => stage.pod('greedy')?.status?.phase === 'Failed');
  machine.availableMemory = 500;
  const { reason, message, conditions } = stage.pod('greedy')!.status!;
  t.is(reason, 'Evicted');
  t.is(
    message,
    'The node was low on resource: memory. Threshold quantity: 100, available: 50. Container c was using 400, request is 100, has larger consumption of memory. ',
  );
  t.like(
    conditions!.find(({ type }) => type === 'DisruptionTarget'),
    { status: 'True', reason: 'TerminationByKubelet', message },
  );
  await stage.until(() => condition(machine, 'MemoryPressure') === 'True');
  await stage.createPod('late', 'node-a');
  await stage.until(() => stage.pod('late')?.status?.phase === 'Failed');
  t.like(stage.pod('late')!.status, {
    reason: 'Evicted',
    message: 'Pod was rejected: The node had condition: [MemoryPressure]. ',
  });
  await stage.clock.advance(290_000);
  t.is(condition(machine, 'MemoryPressure'), 'True');
  await stage.clock.advance(30_000);
  await stage.until(() => condition(machine, 'MemoryPressure') === 'False');
  await stage.createPod('later', 'node-a');
  await stage.until(() => stage.pod('later')?.status?.phase === 'Running');
  t.deepEqual(
    ['modest', 'critical'].map((name) => stage.pod(name)?.status?.phase),
    ['Running', 'Running'],
  );
});
