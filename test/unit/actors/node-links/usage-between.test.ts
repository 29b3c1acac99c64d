import test from 'ava';
import { usageBetween } from '../../../../actors/node-links/usage-between.js';
import type { UsageSample } from '../../../../schemas/messages/node-usage.js';

const sample = (timeMs: number, cpuSeconds: number, containers: [name: string, startedAtMs: number, cpu: number][]) => {
  const pods = [
    {
      uid: 'u',
      containers: containers.map(([name, startedAtMs, cpu]) => {
        return { name, startedAtMs, cpuSeconds: cpu, workingSetBytes: 2048 };
      }),
    },
  ];
  return { timeMs, startedAtMs: 0, cpuSeconds, workingSetBytes: 4096, pods } satisfies UsageSample;
};
const before = sample(100_000, 50, [['old', 1_000, 10]]);

test('CPU is averaged over the time between two samples', (t) => {
  const usage = usageBetween(before, sample(110_000, 55, [['old', 1_000, 12]]));
  t.like(usage, { timeMs: 110_000, windowMs: 10_000, cpuNanoCores: 5e8, memoryBytes: 4096 });
  t.deepEqual(usage.pods, [
    {
      uid: 'u',
      timeMs: 110_000,
      windowMs: 10_000,
      containers: [{ name: 'old', cpuNanoCores: 2e8, memoryBytes: 2048 }],
    },
  ]);
});

test('a container that started or restarted after the first sample is averaged since its start', (t) => {
  const usage = usageBetween(
    before,
    sample(110_000, 55, [
      ['old', 105_000, 1],
      ['new', 108_000, 1],
    ]),
  );
  t.deepEqual(
    usage.pods[0]?.containers.map(({ name, cpuNanoCores }) => [name, cpuNanoCores]),
    [
      ['old', 2e8],
      ['new', 5e8],
    ],
  );
});

test('a pod appears only when the CPU of all its containers is known', (t) => {
  const now = sample(110_000, 55, [
    ['old', 1_000, 12],
    ['new', 109_900, 0.1],
  ]);
  t.deepEqual(usageBetween(before, now).pods, []);
  t.deepEqual(usageBetween(before, sample(110_000, 55, [])).pods, []);
});
