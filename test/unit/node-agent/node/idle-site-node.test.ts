import test from 'ava';
import type { PersistentVolumeClaim } from '../../../../schemas/meta/object.js';
import { startSiteNode } from './site-node-stage.js';

const GIB = 2 ** 30;
const merge = (patch: object) => ({ patchType: 'merge', patch, target: '' }) as const;
const growTo = (storage: string) => merge({ spec: { capacity: { storage } } });

test('in an idle hour, a node in a site polls nothing', async (t) => {
  const { stage, driverCalls, pass, takeCounts } = await startSiteNode(t);
  t.is(stage.pod('web')?.status?.phase, 'Running');
  t.like(takeCounts(), { getSecret: 2 }, "the pod's Secret and the Ingress's were read");
  await pass(3_600);
  // The Events are of the failing probe, and the tokens for the pod and its driver.
  t.deepEqual(takeCounts(), { keepalive: 60, events: 2, serviceAccountToken: 3 });
  t.true(driverCalls.published.length > 60);
});

test('a node without a site reads its CSI volumes every minute, and reports every failed probe', async (t) => {
  const { client, pass, takeCounts } = await startSiteNode(t, { isInSite: false });
  takeCounts();
  await client.patch('persistentvolumes', 'csi', merge({ metadata: { labels: { changed: 'yes' } } }));
  await pass(120);
  t.deepEqual(takeCounts(), { heartbeat: 24, events: 12, claimedVolume: 2, driverFacts: 2, serviceAccountToken: 2 });
});

test('a node in a site expands a volume within a minute each time, and then stops reading it', async (t) => {
  const { client, driverCalls, pass, takeCounts } = await startSiteNode(t);
  for (const gib of [2, 3]) {
    await client.patch('persistentvolumes', 'csi', growTo(`${gib}Gi`));
    await pass(61);
    t.deepEqual(driverCalls.expanded.splice(0), [{ requiredBytes: gib * GIB }]);
    const claim = (await client.read('persistentvolumeclaims', 'default/csi'))!.object as PersistentVolumeClaim;
    t.deepEqual(claim.status?.capacity, { storage: `${gib}Gi` });
  }
  await pass(180);
  takeCounts();
  await pass(120);
  t.deepEqual([takeCounts(), driverCalls.expanded], [{ keepalive: 2 }, []]);
});

test('a node in a site that missed the notification expands the volume after its next heartbeat', async (t) => {
  const { client, link, driverCalls, pass } = await startSiteNode(t);
  link.dropsMessages = true;
  await client.patch('persistentvolumes', 'csi', growTo('2Gi'));
  await pass(122);
  t.deepEqual(driverCalls.expanded, [{ requiredBytes: 2 * GIB }]);
});

test("a node in a site republishes a volume with its driver's changed Secret", async (t) => {
  const { client, driverCalls, pass } = await startSiteNode(t);
  await client.patch('secrets', 'default/driver', merge({ stringData: { key: 'second' } }));
  await pass(61);
  t.deepEqual(driverCalls.published.at(-1)!.secrets, { key: 'second' });
});

test('a node in a site reports an Event with another reason while it holds back repeats', async (t) => {
  const { agent, pass, takeCounts } = await startSiteNode(t);
  const report = async (reason: string) => {
    takeCounts();
    agent.recordEvent('Warning', reason, 'message');
    await pass(1);
    return takeCounts()['events'] === 1;
  };
  for (let i = 0; i < 10; i++) t.true(await report('First'));
  t.deepEqual([await report('First'), await report('Second')], [false, true]);
});
