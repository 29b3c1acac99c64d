import test from 'ava';
import { nodeStreamSubject } from '../../../../../bus/subjects.js';
import { ProblemFinder } from '../../../../../features/problems/finder/problem-finder.js';
import { serveQuery } from '../../../../../node-agent/node/node-queries.js';
import { KindCatalog } from '../../../../../runtime/kinds/kind-catalog.js';
import { FLEET_LABEL } from '../../../../../schemas/fleet/machine-record.js';
import type { NodeQueryOpen } from '../../../../../schemas/messages/node-queries.js';
import { SITE_LABEL } from '../../../../../schemas/sites/site.js';
import { namespaces, startStage } from '../../../../harness/stage/stage.js';
import { DIRECTORY_NODES, DIRECTORY_PROVISIONER } from '../../../../../schemas/kinds/storage/directory-volumes.js';
import { PROVISIONED_BY } from '../../../../../schemas/kinds/storage/volume-annotations.js';
import { knownVolumes } from '../../../../../runtime/services/known-volumes.js';
import type { CacheEntry } from '../../../../../runtime/views/resource-cache.js';

const aVolume = (name: string, path: string) => ({
  apiVersion: 'v1',
  kind: 'PersistentVolume',
  metadata: { name },
  spec: { capacity: { storage: '1Gi' }, accessModes: ['ReadWriteOnce'], hostPath: { path } },
});
const aFormerMachine = (name: string, state: string, namespace = 'kube-system') => ({
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name, namespace, labels: { [FLEET_LABEL]: 'former' } },
  data: { record: btoa(JSON.stringify({ machine: { name }, state })) },
});

test('lost machines and volumes are problems, and a site is not asked at each search', async (t) => {
  const { controlPlane, clock, container, bus } = await startStage();
  t.teardown(() => controlPlane.stop());
  const status = { conditions: [{ type: 'Ready', status: 'True' }] };
  await controlPlane.ensure(namespaces('kube-system'));
  await controlPlane.ensure([
    { apiVersion: 'v1', kind: 'Node', metadata: { name: 'n', labels: { [SITE_LABEL]: 'shop' } }, status },
    aVolume('bound', '/elsewhere'),
    aVolume('by-hand', '/claimed-volumes/shop_data_retained'),
    aFormerMachine('w1', 'Pending'),
    aFormerMachine('w2', 'Revoked'),
    aFormerMachine('w3', 'Pending', 'default'),
  ]);
  const items = ['bound', 'retained', 'lost'].map((volume) => ({ namespace: 'shop', claim: 'data', volume }));
  let queries = 0;
  bus.serveStreams(nodeStreamSubject('n'), (open, stream) => {
    queries++;
    void serveQuery({ 'volume-directories': (_, send) => send([null, ...items]) }, open as NodeQueryOpen, stream);
  });
  const finder = new ProblemFinder({ caches: controlPlane.caches, kinds: container.resolve(KindCatalog), clock, bus });
  const commands = async (only?: string) =>
    (await finder.find({ mayList: async ({ type }) => type === (only ?? type) })).problems.map(
      ({ problem }) => problem.command,
    );
  const expected = ['troupe enrolment approve w1', 'troupe volume undelete shop/data --volume lost'];
  t.deepEqual(await commands(), expected);
  await clock.advance(60_000);
  t.deepEqual([await commands(), await commands('nodes'), queries], [expected, [], 1]);
});

test('the copy that a lost node has kept of a restored volume is unknown', (t) => {
  const annotations = { [PROVISIONED_BY]: DIRECTORY_PROVISIONER, [DIRECTORY_NODES]: 'new' };
  const object = { metadata: { annotations }, spec: { local: { path: '/claimed-volumes/shop_db_pvc-1' } } };
  const isKnown = knownVolumes([{ name: 'pvc-1', object } as unknown as CacheEntry], [{ uid: '1' } as CacheEntry]);
  t.deepEqual([isKnown('pvc-1', 'new'), isKnown('pvc-1', 'lost')], [true, false]);
});
