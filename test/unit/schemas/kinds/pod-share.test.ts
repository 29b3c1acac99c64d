import test from 'ava';
import { podCgroupResourcesOf } from '../../../../schemas/kinds/pod/pod-cgroup-resources.js';
import type { Pod } from '../../../../schemas/meta/object.js';

const container = (requests: object, limits: object = {}, more: object = {}) => ({
  resources: { requests, limits },
  ...more,
});
const shareOf = (spec: object) => {
  const { cpuMillis, cpuMillisMax, memoryBytesMax } = podCgroupResourcesOf({ spec } as unknown as Pod);
  return [cpuMillis, cpuMillisMax, memoryBytesMax];
};

for (const [what, spec, expected] of [
  ['has no requests or limits has no CPU weight and no limits', { containers: [{}] }, [0, undefined, undefined]],
  [
    'has limits on every container is limited to their sum',
    { containers: [container({ cpu: '100m' }, { cpu: '1', memory: 10 }), container({}, { cpu: '200m', memory: 5 })] },
    [100, 1_200, 15],
  ],
  [
    'has a container without a limit is unlimited',
    { containers: [container({ cpu: '100m' }, { cpu: '1' }), container({ cpu: '1' })] },
    [1_100, undefined, undefined],
  ],
  [
    'has pod-level resources uses those',
    {
      containers: [container({ cpu: '100m' })],
      resources: { requests: { cpu: '2' }, limits: { cpu: '3', memory: 7 } },
    },
    [2_000, 3_000, 7],
  ],
  [
    'has a larger init container uses the limit of that container',
    { containers: [container({}, { memory: 5 })], initContainers: [container({}, { memory: 50 })] },
    [0, undefined, 50],
  ],
  [
    "has an init container without a limit is unlimited, despite its sidecar's limit",
    {
      containers: [container({}, { memory: 5 })],
      initContainers: [{ ...container({}, { memory: 50 }), restartPolicy: 'Always' }, container({})],
    },
    [0, undefined, undefined],
  ],
] as const)
  test(`the cgroup of a pod that ${what}`, (t) => t.deepEqual(shareOf(spec), [...expected]));
