import test from 'ava';
import { nodesView } from '../../../../../../actors/controllers/node-view.js';
import {
  confirmedSilentNodes,
  evictingTaints,
  taintsFor,
} from '../../../../../../actors/controllers/nodes/node-health.js';
import { SilentNodes } from '../../../../../../actors/controllers/nodes/silent-nodes.js';
import { SiteEvictionController } from '../../../../../../actors/controllers/nodes/sites/site-eviction-controller.js';
import {
  isRevoked,
  LEASE_SECONDS_ANNOTATION,
  LEASE_SUSPENDED_ANNOTATION,
} from '../../../../../../schemas/sites/pod-lease.js';
import { type DisconnectionPolicy, SITE_LABEL, siteSettings } from '../../../../../../schemas/sites/site.js';
import { Stage } from '../../../../../harness/stage/controller-fakes.js';

const UNREACHABLE = 'node.kubernetes.io/unreachable';
const inSite = { [SITE_LABEL]: 'shop' };

const aNode = (name: string, ready: string, metadata = {}, spec = {}): any => ({
  apiVersion: 'v1',
  kind: 'Node',
  metadata: { name, creationTimestamp: '2026-01-01T00:00:00Z', ...metadata },
  spec,
  status: { conditions: [{ type: 'Ready', status: ready }] },
});

/** The node `edge` is silent and has the pod `web`, which the scheduler could place on `hub`. */
async function silentSite(policy: DisconnectionPolicy, podSpec = {}, annotations = {}) {
  const stage = new Stage();
  const zone = { zone: 'a' };
  stage.store.put('nodes', aNode('edge', 'Unknown', { labels: { ...inSite, ...zone }, annotations }));
  stage.store.put('nodes', aNode('hub', 'True', { labels: zone }));
  const metadata = { name: 'web', namespace: 'default' };
  const owner = stage.store.put('replicasets.apps', { metadata, spec: { template: { spec: {} } } });
  const ownerReferences = [
    { apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'web', uid: owner.metadata.uid, controller: true },
  ];
  const spec = { nodeName: 'edge', terminationGracePeriodSeconds: 50, ...podSpec };
  const { uid } = stage.store.put('pods', {
    kind: 'Pod',
    metadata: { ...metadata, ownerReferences },
    spec,
    status: { phase: 'Running' },
  }).metadata;
  const silence = new SilentNodes();
  silence.set(new Set(['edge']), new Set(['edge']));
  const settings = siteSettings('shop', { disconnection: { policy, afterSeconds: 200 } });
  const controller = new SiteEvictionController(
    {
      heartbeats: {
        connectedSinceMs: stage.clock.monotonic(),
        lastSeen: () => 0,
        confirmSilent: async () => new Set(),
      },
      sites: {
        get: (node) => (node === 'edge' ? settings : undefined),
        load: async () => {},
        onChange: () => () => {},
      },
      explainPlacement: async () => ({ kind: 'explained', uid, now: { best: [{ node: 'hub' }] } }) as never,
    },
    silence,
  );
  await stage.start(controller);
  await stage.run(controller);
  const pod = () => stage.get('pods', 'default', 'web');
  /** Advances time and returns whether the pod has been left alone. */
  const staysFor = async (seconds: number) => {
    stage.clock.jump(seconds * 1_000);
    stage.queue.add('edge');
    await stage.run(controller);
    return pod() !== undefined && pod().metadata.deletionTimestamp === undefined;
  };
  return { stage, pod, staysFor };
}

test('a node in a site gets no NoExecute taint, and one that it already has evicts nothing', (t) => {
  const own = { key: 'maintenance', effect: 'NoExecute' };
  for (const ready of ['Unknown', 'False']) {
    const node = aNode('edge', ready, { labels: inSite }, { taints: [own, { key: UNREACHABLE, effect: 'NoExecute' }] });
    t.deepEqual(
      taintsFor(node, true, 'now').map(({ effect }) => effect),
      ['NoExecute', 'NoSchedule'],
    );
    t.deepEqual(
      taintsFor(node, undefined, 'now').filter(({ effect }) => effect === 'NoExecute'),
      [own],
    );
    t.deepEqual(evictingTaints(nodesView.project(node, 'edge')!), [own]);
  }
});

test('nodes in sites count neither for nor against the share of silent nodes', (t) => {
  const names = ['a', 'b', 's1', 's2', 's3'];
  const nodes = names.map(
    (name) => nodesView.project(aNode(name, 'True', name.startsWith('s') ? { labels: inSite } : {}), name)!,
  );
  const confirmed = (...silent: string[]) => [...confirmedSilentNodes(nodes, new Set(silent))];
  t.deepEqual(confirmed('a', 's1', 's2', 's3'), ['a', 's1', 's2', 's3']);
  t.deepEqual(confirmed('a', 'b'), []);
  t.deepEqual(confirmed('a', 'b', 's1'), ['s1']);
});

test('Replace evicts a pod after the delay, and Keep never does', async (t) => {
  const { staysFor } = await silentSite('Replace');
  t.true(await staysFor(199));
  t.false(await staysFor(1));
  t.true(await (await silentSite('Keep')).staysFor(1_000_000));
});

const antiAffinity = { requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: 'zone' }] };
for (const [what, spec] of Object.entries({
  'tolerates an unreachable node for good': { tolerations: [{ key: UNREACHABLE, operator: 'Exists' }] },
  'has a ReadWriteOnce claim': { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] },
  'would keep its replacement out of the zone': { affinity: { podAntiAffinity: antiAffinity } },
}))
  test(`Replace leaves a pod that ${what}`, async (t) => {
    const { stage, staysFor } = await silentSite('Replace', spec);
    const claim = { metadata: { name: 'data', namespace: 'default' }, status: { accessModes: ['ReadWriteOnce'] } };
    stage.store.put('persistentvolumeclaims', claim);
    t.true(await staysFor(1_000));
  });

const confirmed = { [LEASE_SECONDS_ANNOTATION]: '200' };

test('Stop deletes a pod after the lease, the grace period and the margins, if the agent has confirmed it', async (t) => {
  const { pod, staysFor } = await silentSite('Stop', {}, confirmed);
  t.true(await staysFor(284));
  await staysFor(2);
  t.is(pod(), undefined);
  t.true(await (await silentSite('Stop')).staysFor(1_000_000));
});

test('Stop revokes a pod first, and does not delete it if its agent returns meanwhile', async (t) => {
  const { stage, pod, staysFor } = await silentSite('Stop', {}, confirmed);
  const read = stage.client.read.bind(stage.client);
  stage.client.read = (type, key) => {
    if (type !== 'nodes') return read(type, key);
    t.true(isRevoked(pod()));
    const node = stage.get('nodes', undefined, 'edge');
    t.truthy(node.metadata.annotations[LEASE_SUSPENDED_ANNOTATION]);
    stage.store.put('nodes', { ...node, metadata: { ...node.metadata, annotations: confirmed } });
    return read(type, key);
  };
  t.true(await staysFor(1_000));
  t.plan(3);
});

test("under Replace, the first node that returns from an outage does not get its neighbor's pods at once", async (t) => {
  const { stage, staysFor } = await silentSite('Replace');
  stage.store.put('nodes', aNode('hub', 'Unknown', { labels: inSite }));
  t.true(await staysFor(1_000));
  stage.store.put('nodes', aNode('hub', 'True', { labels: inSite }));
  t.true(await staysFor(0));
  t.deepEqual([await staysFor(110), await staysFor(20)], [true, false]);
});
