import test from 'ava';
import { UpLink } from '../../../../node-agent/node/up-link.js';
import { SystemRandom } from '../../../../runtime/process/random.js';
import {
  CONTROL_PLANE_LABEL,
  FLAG_LABELS_ANNOTATION,
  REFUSED_LABELS_ANNOTATION,
} from '../../../../schemas/kinds/core/node-labels.js';
import type { Node } from '../../../../schemas/meta/object.js';
import { grantOwnLabels } from '../../../../server/cluster/grant-own-labels.js';
import { asHolder, startLinkStage } from './link-stage.js';

const [PCI, EDGE, WORKER] = ['node-restriction.kubernetes.io/pci', 'troupe.dev/edge', 'node-role.kubernetes.io/worker'];
const ALL = { [PCI]: 'true', [EDGE]: 'true', [CONTROL_PLANE_LABEL]: '', [WORKER]: '', disk: 'ssd' };

function aNode(labels: Record<string, string>, spec: object = {}): Node {
  const annotations = { [FLAG_LABELS_ANNOTATION]: Object.keys(labels).join() };
  const metadata: object = { name: 'node-a', labels, annotations };
  return { apiVersion: 'v1', kind: 'Node', metadata, spec, status: {} } as Node;
}

async function aCluster(isMultiProcess = true) {
  const stage = await startLinkStage({ machineSites: isMultiProcess ? { other: 'shop' } : undefined });
  const [link, client] = [new UpLink(stage.bus, 'node-a', new SystemRandom()), stage.controlPlane.clientFor('test')];
  const metadata = () => stage.node('node-a')!.metadata;
  return {
    stage,
    link,
    client,
    register: async (node: Node) => link.ask('register', { ...(await asHolder(stage.bus, 'node-a')), node }),
    label: (labels: object) =>
      client.patch('nodes', 'node-a', { patchType: 'merge', patch: { metadata: { labels } }, target: '' }),
    keys: () => Object.keys(ALL).filter((key) => key in metadata().labels!),
    refused: () => metadata().annotations?.[REFUSED_LABELS_ANNOTATION],
  };
}

test('an agent registers without protected labels, which are reported until an administrator sets them', async (t) => {
  const { stage, register, label, keys, refused } = await aCluster();
  await register(aNode(ALL));
  t.deepEqual(keys(), [WORKER, 'disk']);
  t.is(refused(), `${PCI}=true,${EDGE}=true,${CONTROL_PLANE_LABEL}=`);
  await stage.until(() => stage.eventsOf('node-a').some((event) => event.startsWith('LabelsRefused')));
  await label(ALL);
  await stage.until(() => refused() === undefined);
});

test('a node keeps the protected labels that it has, and can neither change nor remove them', async (t) => {
  const { stage, register, label, keys, refused } = await aCluster();
  await label(ALL);
  await register(aNode(ALL));
  t.deepEqual([keys(), refused()], [Object.keys(ALL), undefined]);
  await register(aNode({ [PCI]: 'false' }));
  t.deepEqual([stage.node('node-a')!.metadata.labels![PCI], refused()], ['true', `${PCI}=false`]);
  await register(aNode({}));
  t.deepEqual([keys(), refused()], [[PCI, EDGE, CONTROL_PLANE_LABEL], undefined]);
});

test("a machine's record grants its role and its settings, also if it is stored after the registration", async (t) => {
  const { stage, client, register, label, keys, refused } = await aCluster();
  await register(aNode(ALL));
  const record = {
    name: 'node-a',
    address: '10.0.0.1',
    since: '2026-01-01T00:00:00Z',
    keys: { agent: { bus: `U${'A'.repeat(55)}` } },
    settings: { '--node-labels': [`${PCI}=true, ${EDGE}=true`] },
  };
  const metadata = { namespace: 'kube-system', name: 'machine.node-a' };
  await client.create('secrets', {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata,
    data: { record: btoa(JSON.stringify(record)) },
  });
  await stage.until(() => refused() === `${PCI}=true`);
  t.deepEqual(keys(), [EDGE, CONTROL_PLANE_LABEL, WORKER, 'disk']);
  await label({ [EDGE]: null, [CONTROL_PLANE_LABEL]: null });
  await register(aNode(ALL));
  t.deepEqual(keys(), [EDGE, CONTROL_PLANE_LABEL, WORKER, 'disk']);
});

test('the nodes of `troupe up` get all their labels, with or without an external bus', async (t) => {
  for (const isMultiProcess of [false, true]) {
    const { client, register, keys, refused } = await aCluster(isMultiProcess);
    if (isMultiProcess) await grantOwnLabels(client, aNode(ALL));
    await register(aNode(ALL));
    t.deepEqual([keys(), refused()], [Object.keys(ALL), undefined]);
  }
});

test("an agent sets no protected label as a driver's topology", async (t) => {
  const { link, keys } = await aCluster();
  for (const key of [PCI, EDGE])
    await t.throwsAsync(link.ask('storageDrivers', { drivers: [], topology: { [key]: 'true' } }), {
      message: /may not set/,
    });
  t.deepEqual(keys(), []);
});

test('an agent chooses its taints only for a new Node, and never its pod range', async (t) => {
  const { stage, client, register } = await aCluster();
  const taint = { key: 'dedicated', effect: 'NoSchedule' };
  await client.delete('nodes', 'node-a');
  await register(aNode({}, { taints: [taint], podCIDR: '10.0.0.0/8' }));
  await register(aNode({}, { taints: [] }));
  const { taints, podCIDR } = stage.node('node-a')!.spec!;
  t.deepEqual([taints![0], podCIDR], [taint, undefined]);
});
