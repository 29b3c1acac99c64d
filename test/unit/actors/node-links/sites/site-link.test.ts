import test from 'ava';
import { readMachineSite } from '../../../../../actors/node-links/sites/node-membership.js';
import { UpLink } from '../../../../../node-agent/node/up-link.js';
import { SystemRandom } from '../../../../../runtime/process/random.js';
import { FLAG_LABELS_ANNOTATION } from '../../../../../schemas/kinds/core/node-labels.js';
import type { Node, Pod } from '../../../../../schemas/meta/object.js';
import { LEASE_SECONDS_ANNOTATION, STOPPED_REASON } from '../../../../../schemas/sites/pod-lease.js';
import { RESERVED_TAINT } from '../../../../../schemas/sites/reservation.js';
import { SITE_LABEL, siteSettings } from '../../../../../schemas/sites/site.js';
import { FakeClient, FakeStore } from '../../../../harness/stage/controller-fakes.js';
import { asHolder, type LinkStage, startLinkStage } from '../link-stage.js';

const setMetadata = (stage: LinkStage, metadata: object) =>
  stage.controlPlane
    .clientFor('test')
    .patch('nodes', 'node-a', { patchType: 'merge', patch: { metadata }, target: '' });
const linkOf = (stage: LinkStage) => new UpLink(stage.bus, 'node-a', new SystemRandom());
const register = async (stage: LinkStage, metadata: object) =>
  linkOf(stage).ask('register', {
    ...(await asHolder(stage.bus, 'node-a')),
    node: { metadata: { name: 'node-a', ...metadata }, status: {} } as Node,
  });

test('an agent follows its site label, also if the message about it is lost', async (t) => {
  const stage = await startLinkStage();
  const { site } = stage.fleet.machines.get('node-a')!.agent;
  await setMetadata(stage, { labels: { [SITE_LABEL]: 'shop' } });
  await stage.until(() => site.settings !== undefined, 1_000);
  t.deepEqual(site.settings, siteSettings('shop', { reserved: true }));
  const publish = stage.bus.publish.bind(stage.bus);
  stage.bus.publish = (subject, message) => ('site' in (message as object) ? undefined : publish(subject, message));
  await setMetadata(stage, { labels: { [SITE_LABEL]: null } });
  await stage.until(() => site.settings === undefined, 130_000);
});

test('a node whose Site does not exist is reserved from its registration on', async (t) => {
  const stage = await startLinkStage({ machineSites: { 'node-a': 'shop' } });
  t.deepEqual(stage.node('node-a')!.spec?.taints, [{ key: RESERVED_TAINT, value: 'shop', effect: 'NoSchedule' }]);
});

test('an agent can neither set nor remove its site label, nor confirm a lease by registering', async (t) => {
  const stage = await startLinkStage();
  const metadata = () => stage.node('node-a')!.metadata;
  const annotations = { [FLAG_LABELS_ANNOTATION]: SITE_LABEL, [LEASE_SECONDS_ANNOTATION]: '30' };
  await register(stage, { labels: { [SITE_LABEL]: 'other' }, annotations });
  await t.throwsAsync(linkOf(stage).ask('storageDrivers', { drivers: [], topology: { [SITE_LABEL]: 'other' } }));
  t.is(metadata().labels?.[SITE_LABEL], undefined);
  await setMetadata(stage, { labels: { [SITE_LABEL]: 'shop' } });
  await register(stage, { annotations });
  t.is(metadata().labels?.[SITE_LABEL], 'shop');
  t.is(metadata().annotations?.[LEASE_SECONDS_ANNOTATION], undefined);
});

test('an agent that registers without site settings, as after a rollback, loses its confirmed lease', async (t) => {
  const stage = await startLinkStage();
  await setMetadata(stage, { annotations: { [LEASE_SECONDS_ANNOTATION]: '30' } });
  await register(stage, {});
  t.is(stage.node('node-a')!.metadata.annotations?.[LEASE_SECONDS_ANNOTATION], undefined);
});

test('a returning agent learns which of its waiting pods were revoked or deleted', async (t) => {
  const stage = await startLinkStage();
  await stage.fleet.stop();
  const uidOf = async (name: string) => (await stage.createPod(name, 'node-a')).metadata.uid;
  const [kept, revoked] = [await uidOf('kept'), await uidOf('revoked')];
  const conditions = [{ type: 'DisruptionTarget', status: 'True', reason: STOPPED_REASON }];
  await stage.controlPlane
    .clientFor('test')
    .updateStatus<Pod>('pods', 'default/revoked', revoked, ({ status }) => ({ ...status, conditions }));
  const reply = await linkOf(stage).ask('renewPodLease', { seconds: 30, waiting: [kept, revoked, 'gone'] });
  t.deepEqual(reply, { revoked: [revoked, 'gone'] });
});

test("a node's site is the one in the record of the machine that it belongs to", async (t) => {
  const store = new FakeStore();
  const put = (name: string, text: string) =>
    store.put('secrets', {
      metadata: { namespace: 'kube-system', name: `machine.${name}` },
      data: { record: btoa(text) },
    });
  const keys = { agent: { bus: `U${'A'.repeat(55)}` } };
  for (const machine of [
    { name: 'real', site: 'a' },
    { name: 'fake', site: 'b', simulated: 2 },
  ])
    put(machine.name, JSON.stringify({ ...machine, since: '2026-01-01T00:00:00Z', keys }));
  put('damaged', '{');
  const nodes = ['real', 'real-1', 'fake', 'fake-2', 'fake-3', 'damaged'];
  const sites = await Promise.all(nodes.map((node) => readMachineSite(new FakeClient(store) as never, node)));
  t.deepEqual(sites, ['a', undefined, undefined, 'b', undefined, undefined]);
});
