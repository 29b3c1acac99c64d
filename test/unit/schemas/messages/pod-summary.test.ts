import test from 'ava';
import { podsView } from '../../../../actors/controllers/pod-view.js';
import { usersView } from '../../../../actors/controllers/storage/storage-protection-controller.js';
import { podSpec } from '../../../../actors/node-links/policies/cluster-policies.js';
import { boundPodsView, lostPodsView, unboundPodsView } from '../../../../actors/scheduler/facts/scheduling-views.js';
import { lastingPodsView } from '../../../../actors/scheduler/policies/node-occupancy.js';
import { nominatedPodsView } from '../../../../actors/scheduler/queue/nominations.js';
import { movablePodsView } from '../../../../actors/scheduler/rebalancing/movable-pods.js';
import { digestOf } from '../../../../runtime/containment/incidents.js';
import { encodeSummary, isSummary, summarize } from '../../../../schemas/messages/pod-summary.js';
import { encodeCanonical, parseCanonical } from '../../../../schemas/meta/canonical.js';
import { SeededRandom } from '../../../../simulator/world/seeded-random.js';
import { member, randomFamily } from '../../../reference/model/cases/pod-cases.js';

const VIEWS = {
  podsView,
  usersView,
  podSpec,
  boundPodsView,
  lostPodsView,
  unboundPodsView,
  lastingPodsView,
  nominatedPodsView,
  movablePodsView,
};
const TIME = '2026-01-01T00:00:00Z';
const VOLUMES = [
  { name: 'a', secret: { secretName: 'omitted' } },
  { name: 'b', projected: { sources: [{ configMap: { name: 'omitted' } }] } },
  { name: 'c', projected: { sources: [{ podCertificate: { signerName: 'example.com/a' } }] } },
  { name: 'd', persistentVolumeClaim: { claimName: 'data' } },
  { name: 'e', ephemeral: {} },
  { name: 'f', iscsi: { iqn: 'disk' } },
];

function storedPod(seed: number): Buffer {
  const random = new SeededRandom(seed, 'summaries');
  const pod = member(randomFamily(random, ['node-1', 'node-2']), 'web');
  const sidecar = {
    name: 'sidecar',
    image: 'proxy:1',
    restartPolicy: 'Always',
    env: [{ name: 'A', value: 'omitted' }],
    ports: [{ name: 'http', containerPort: 80, hostPort: 8080 }],
    resources: { requests: { cpu: '1' } },
    ...(random.chance(0.3) && { restartPolicyRules: [{ action: 'RestartAllContainers' }] }),
  };
  const statusOf = ({ name }: { name: string }) => ({
    name,
    containerID: 'omitted',
    restartCount: random.between(0, 3),
    allocatedResources: { cpu: random.pick(['1', '9']) },
    resources: { requests: { cpu: random.pick(['1', '7']) } },
  });
  const metadata = {
    ...pod.metadata,
    creationTimestamp: TIME,
    ownerReferences: [{ apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'web', uid: 'u', controller: true }],
    annotations: {
      'kubectl.kubernetes.io/last-applied-configuration': 'omitted',
      'controller.kubernetes.io/pod-deletion-cost': '5',
    },
  };
  const spec = {
    ...pod.spec,
    nodeName: random.pick(['node-1', undefined]),
    initContainers: [sidecar],
    volumes: VOLUMES.filter(() => random.chance(0.5)),
  };
  const status = {
    phase: random.pick(['Pending', 'Running', 'Failed']),
    nominatedNodeName: 'node-2',
    startTime: TIME,
    podIPs: [{ ip: '10.0.0.1' }],
    conditions: ['Ready', 'ContainersReady', 'PodScheduled', 'PodResizePending'].map((type) => ({
      type,
      status: random.pick(['True', 'False']),
      reason: random.pick(['Infeasible', 'Other']),
      message: type,
      lastTransitionTime: TIME,
    })),
    containerStatuses: spec.containers.map(statusOf),
    initContainerStatuses: [statusOf(sidecar)],
  };
  return encodeCanonical({ kind: 'Pod', apiVersion: 'v1', metadata, spec, status } as never, '[{"manager":"omitted"}]');
}

test('a view that reads summaries keeps the same of a summary as of its pod', (t) => {
  const used = new Set<string>();
  for (let seed = 1; seed <= 200; seed++) {
    const bytes = storedPod(seed);
    for (const [name, view] of Object.entries(VIEWS)) {
      const expected = view.project(parseCanonical(bytes), 'a/web');
      t.deepEqual(view.project(parseCanonical(encodeSummary(bytes)), 'a/web'), expected, `${name}, seed ${seed}`);
      if (expected && view.readsSummaries) used.add(name);
    }
  }
  t.deepEqual([...used].sort(), Object.keys(VIEWS).sort());
});

test('a summary is recognized, omits what only nodes need, and is the same from every source', (t) => {
  for (let seed = 1; seed <= 20; seed++) {
    const bytes = storedPod(seed);
    const summary = encodeSummary(bytes);
    t.deepEqual([isSummary(bytes), isSummary(summary)], [false, true]);
    t.notRegex(Buffer.from(summary).toString(), /omitted/);
    t.deepEqual(encodeSummary(bytes, parseCanonical(bytes)), summary);
    t.is(encodeSummary(summary), summary);
    t.is(digestOf(summarize(parseCanonical(summary))), digestOf(summarize(parseCanonical(bytes))));
  }
});
