/** Takes the label and annotation keys from the source, and lets a node try to write each in every way that it has. */
import test from 'ava';
import { authenticated } from '../../../../gateway/access/user.js';
import { GatewayCore } from '../../../../gateway/gateway-server.js';
import { UpLink } from '../../../../node-agent/node/up-link.js';
import { SystemRandom } from '../../../../runtime/process/random.js';
import { ENGINE_CLIENT_ANNOTATION, FLAG_LABELS_ANNOTATION } from '../../../../schemas/kinds/core/node-labels.js';
import { NODE_OWNED_ANNOTATIONS, NODE_OWNED_LABELS } from '../../../../schemas/kinds/core/node-owned-keys.js';
import { STANDS_IN_FOR } from '../../../../schemas/kinds/storage/directory-volumes.js';
import { DUPLICATE_MACHINE } from '../../../../schemas/messages/node-identity.js';
import type { Node } from '../../../../schemas/meta/object.js';
import { findMetadataKeys, type Place, productFiles } from '../../../harness/metadata-keys.js';
import { gatewayOptions } from '../../../harness/stage/on-stage.js';
import { type LinkStage, startLinkStage } from './link-stage.js';

type Entries = Record<string, string | null>;

const PLACES: readonly Place[] = ['labels', 'annotations'];
const OWNED = { labels: NODE_OWNED_LABELS, annotations: NODE_OWNED_ANNOTATIONS };
const [FORGED, GRANTED] = ['forged', 'granted'];

/** Keys outside Troupe's domains that files which handle Nodes read only from objects of other kinds. */
const OF_OTHER_KINDS: Readonly<Record<Place, readonly string[]>> = {
  labels: ['app', 'excluded-from-alerts', 'owner', 'pod-template-hash'],
  annotations: [
    'deprecated.daemonset.template.generation',
    'kubernetes.io/config.mirror',
    'kubernetes.io/ingress.class',
    'meta.helm.sh/release-name',
    'pv.kubernetes.io/bind-completed',
    'pv.kubernetes.io/provisioned-by',
    'service.kubernetes.io/topology-aware-hints',
    'service.kubernetes.io/topology-mode',
    'volume.kubernetes.io/selected-node',
    'volume.kubernetes.io/storage-provisioner',
  ],
};

const found = findMetadataKeys(productFiles());
const readIn = (place: Place): string[] => found.reads.filter((read) => read.place === place).map(({ key }) => key);

function unlistedKeys(place: Place): string[] {
  const keys = new Set([...readIn(place), ...found.troupeKeys]);
  return [...keys].filter((key) => !(key in OWNED[place]) && !OF_OTHER_KINDS[place].includes(key));
}

const entriesOf = (keys: readonly string[], value: string | null): Entries =>
  Object.fromEntries(keys.map((key) => [key, value]));

/** The node `worker`, with a kubelet's identity in the API and an agent's subject on the bus. */
class Worker {
  readonly link: UpLink;
  readonly #core: GatewayCore;

  private constructor(readonly stage: LinkStage) {
    this.link = new UpLink(stage.bus, 'worker', new SystemRandom());
    this.#core = new GatewayCore(gatewayOptions(stage.controlPlane));
  }

  static async start(isMultiProcess = true): Promise<Worker> {
    const stage = await startLinkStage({ nodes: ['worker'], machineSites: isMultiProcess ? { other: 'shop' } : {} });
    await stage.fleet.stop();
    return new Worker(stage);
  }

  get node(): Node {
    return this.stage.node('worker')!;
  }

  /** Returns those of the keys that have the value. */
  keysWith(place: Place, keys: readonly string[], value: string): string[] {
    return keys.filter((key) => this.node.metadata[place]?.[key] === value);
  }

  async register(metadata: object, status: object = {}): Promise<void> {
    const node = { metadata: { name: 'worker', ...metadata }, status } as Node;
    await this.link.ask('register', { node, incarnation: 'a' });
  }

  /** Returns the status code. */
  async request(method: 'POST' | 'PATCH', path: string, object: object): Promise<number> {
    const type = method === 'POST' ? 'application/json' : 'application/merge-patch+json';
    const { status } = await this.#core.server.handle({
      method,
      target: `/api/v1/nodes${path}?dryRun=All`,
      headers: { 'content-type': type },
      body: Buffer.from(JSON.stringify(object)),
      identity: authenticated({ name: 'system:node:worker', groups: ['system:nodes'] }),
    });
    return status;
  }

  /** Returns the keys whose write is not forbidden. */
  async findAccepted(keys: readonly string[], write: (key: string) => Promise<number>): Promise<string[]> {
    const accepted: string[] = [];
    for (const key of keys) if ((await write(key)) !== 403) accepted.push(key);
    return accepted;
  }

  async setAsAdministrator(patch: object, target: '' | 'status' = ''): Promise<void> {
    await this.stage.controlPlane.clientFor('test').patch('nodes', 'worker', { patchType: 'merge', patch, target });
  }

  async deleteNode(): Promise<void> {
    await this.stage.controlPlane.clientFor('test').delete('nodes', 'worker');
  }
}

test('the search finds the keys that the control plane, the commands and the dashboard read', (t) => {
  const rooms = new Set(found.reads.map(({ file }) => file.split('/')[0]));
  for (const room of ['actors', 'cli', 'compose', 'dashboard', 'features', 'fleet']) t.true(rooms.has(room), room);
  for (const key of ['troupe.kubernetes.io/moved-pods', 'troupe.dev/chaos-fault', ENGINE_CLIENT_ANNOTATION])
    t.true(readIn('annotations').includes(key), key);
  const text = "const RACK = 'rack'; const read = (node: Node) => node.metadata.annotations?.[`example.com/${RACK}`];";
  t.deepEqual(findMetadataKeys([{ name: 'new.tsx', text }]).reads, [
    { place: 'annotations', key: 'example.com/rack', file: 'new.tsx' },
  ]);
});

test('the lists have no key that the source has dropped, and a reason for each', (t) => {
  const files = productFiles().filter(({ name }) => !name.endsWith('node-owned-keys.ts'));
  for (const place of PLACES) {
    for (const [key, reason] of Object.entries(OWNED[place])) {
      t.true(reason.startsWith('A kubelet') || files.some(({ text }) => text.includes(`'${key}'`)), key);
      t.regex(reason, /^[A-Z].{20,}\.$/);
    }
  }
});

for (const place of PLACES) {
  const keys = unlistedKeys(place);
  const advice = `list these ${place} in node-owned-keys.ts, protect them in node-labels.ts, or add them to OF_OTHER_KINDS`;

  test(`a node cannot set, change or remove unlisted ${place} through the API`, async (t) => {
    const worker = await Worker.start();
    const metadataWith = (key: string, value: string | null) => ({
      metadata: { name: 'worker', [place]: { [key]: value } },
    });
    const assertForbidden = async (value: string | null): Promise<void> => {
      for (const path of ['/worker', '/worker/status']) {
        const write = (key: string) => worker.request('PATCH', path, metadataWith(key, value));
        t.deepEqual(await worker.findAccepted(keys, write), [], advice);
      }
    };
    await assertForbidden(FORGED);
    await worker.setAsAdministrator({ metadata: { [place]: entriesOf(keys, GRANTED) } });
    await assertForbidden(FORGED);
    await assertForbidden(null);
    await worker.deleteNode();
    const create = (key: string) =>
      worker.request('POST', '', { apiVersion: 'v1', kind: 'Node', ...metadataWith(key, FORGED) });
    t.deepEqual(await worker.findAccepted(keys, create), [], advice);
  });

  test(`an agent cannot set, change or remove unlisted ${place} through the bus`, async (t) => {
    const worker = await Worker.start();
    const forged = { [place]: entriesOf(keys, FORGED) };
    await worker.deleteNode();
    for (const step of ['creates', 'updates']) {
      await worker.register(forged);
      t.deepEqual(worker.keysWith(place, keys, FORGED), [], `the agent ${step} its Node: ${advice}`);
    }
    for (const key of keys)
      await worker.link.ask('storageDrivers', { drivers: [], topology: { [key]: FORGED } }).catch(() => {});
    t.deepEqual(worker.keysWith(place, keys, FORGED), [], advice);
    // The node link itself removes these two at a registration.
    const kept = keys.filter((key) => place === 'labels' || !/\/(refused-labels|pod-lease-.*)$/.test(key));
    await worker.setAsAdministrator({ metadata: { [place]: entriesOf(kept, GRANTED) } });
    for (const metadata of [forged, { annotations: { [FLAG_LABELS_ANNOTATION]: keys.join() } }, {}])
      await worker.register(metadata);
    const granted = kept.filter((key) => !key.endsWith('/previous-address'));
    t.deepEqual(worker.keysWith(place, granted, GRANTED), granted, advice);
  });

  test(`a node writes the listed ${place}, and those of other projects, through the API and the bus`, async (t) => {
    const worker = await Worker.start();
    const others = {
      labels: ['disk', 'topology.hostpath.csi/node'],
      annotations: ['flannel.alpha.coreos.com/public-ip', 'volumes.kubernetes.io/controller-managed-attach-detach'],
    };
    const allowed = [...Object.keys(OWNED[place]), ...others[place]];
    const metadata = { [place]: entriesOf(allowed, 'own') };
    for (const path of ['/worker', '/worker/status']) t.is(await worker.request('PATCH', path, { metadata }), 200);
    await worker.register(metadata);
    t.deepEqual(worker.keysWith(place, allowed, 'own'), allowed);
  });
}

test('the agent of a single-process cluster names the client of its engine, and nothing else that is protected', async (t) => {
  const worker = await Worker.start(false);
  const keys = unlistedKeys('annotations');
  await worker.register({ annotations: entriesOf(keys, FORGED) });
  t.deepEqual(worker.keysWith('annotations', keys, FORGED), [ENGINE_CLIENT_ANNOTATION]);
});

test('a simulated node stands in only for the machine that it is named after', async (t) => {
  const worker = await Worker.start();
  await worker.register({ labels: { [STANDS_IN_FOR]: 'other' } });
  t.is(worker.node.metadata.labels?.[STANDS_IN_FOR], undefined);
  await worker.register({ labels: { [STANDS_IN_FOR]: 'worker' } });
  t.is(worker.node.metadata.labels?.[STANDS_IN_FOR], 'worker');
});

test('a node cannot hide that another machine has its identity', async (t) => {
  const worker = await Worker.start();
  const statusWith = (status: string) => ({ conditions: [{ type: DUPLICATE_MACHINE, status }] });
  await worker.register({});
  await worker.setAsAdministrator({ status: statusWith('True') }, 'status');
  t.is(await worker.request('PATCH', '/worker/status', { status: statusWith('False') }), 403);
  await worker.register({}, statusWith('False'));
  await worker.link.ask('heartbeat', { incarnation: 'a', desiredRevision: 0, status: statusWith('False') });
  t.like(worker.node.status?.conditions, statusWith('True').conditions);
});

test('a node cannot choose its pod range through the API', async (t) => {
  const worker = await Worker.start();
  for (const spec of [{ podCIDR: '10.0.0.0/8' }, { podCIDRs: ['10.0.0.0/8'] }])
    t.is(await worker.request('PATCH', '/worker', { spec }), 403);
  await worker.setAsAdministrator({ spec: { podCIDR: '10.208.0.0/24' } });
  t.is(await worker.request('PATCH', '/worker', { metadata: { labels: { disk: 'ssd' } } }), 200);
});

test('a node learns the UID of a namespace only while it has a pod there', async (t) => {
  const worker = await Worker.start();
  const find = (namespace: string) => worker.link.ask('findNamespace', { namespace });
  await worker.stage.createPod('far', 'another');
  t.is(await find('default'), undefined);
  await worker.stage.createPod('near', 'worker');
  await worker.stage.until(() => worker.stage.pod('near') !== undefined);
  t.truthy((await find('default'))?.uid);
  t.is(await find('kube-node-lease'), undefined);
});
