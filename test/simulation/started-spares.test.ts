/** A spare that serves after its primary has gone, in the healing simulation's shop. */
import test from 'ava';
import { SITE_LABEL } from '../../schemas/sites/site.js';
import { runHealingSimulation } from './healing/run-healing-simulation.js';
import { APPS, CORE, isReady, type Shop } from './healing/shop.js';

const TILL = `${APPS}/deployments/till`;
const tills = (shop: Shop) => shop.pods.filter(({ metadata }) => metadata.labels?.['app'] === 'till');
const spares = (shop: Shop) => shop.pods.filter(({ metadata }) => /^till-.*-spare-/.test(metadata.name));

const inShop = test.macro(async (t, story: (shop: Shop) => Promise<void>) => {
  const { failure } = await runHealingSimulation(1, async (shop) => {
    await shop.open();
    await shop.settle();
    await story(shop);
  });
  t.is(failure, undefined);
});

/** Fails the till's pod while its Deployment wants more pods than the quota allows. */
async function orphanSpare(shop: Shop): Promise<void> {
  await shop.write('POST', `${CORE}/resourcequotas`, { metadata: { name: 'pods' }, spec: { hard: { pods: '7' } } });
  await shop.sleep(5_000);
  await shop.write('PATCH', TILL, { spec: { replicas: 5 } });
  await shop.write('PATCH', `${CORE}/pods/${tills(shop)[0]!.metadata.name}`, { spec: { activeDeadlineSeconds: 1 } });
  await shop.within(120_000, 'the spare starts', () => spares(shop).some(isReady));
}

test.serial('a replacement that needs the room of the serving spare waits for the dead node', inShop, async (shop) => {
  const containers = [{ name: 'app', image: 'till:1', resources: { requests: { cpu: '5' } } }];
  await shop.write('PATCH', TILL, { spec: { template: { spec: { containers } } } });
  await shop.settle();
  const victim = shop.tillNode;
  victim.powerOff();
  await shop.sleep(40_000);
  shop.requiresTill = 'the spare keeps serving';
  await shop.sleep(400_000);
  shop.check(
    'the replacement waits',
    tills(shop).some(({ spec }) => !spec.nodeName),
  );
  victim.startAgent();
  await shop.settle();
});

test.serial('failing pods again and again does not collect spares outside the quota', inShop, async (shop) => {
  await orphanSpare(shop);
  for (let round = 0; round < 3; round++) {
    await shop.within(600_000, 'the pod is replaced', () => tills(shop).some(isReady));
    await shop.sleep(20_000);
    const { name } = tills(shop).find(isReady)!.metadata;
    await shop.write('PATCH', `${CORE}/pods/${name}`, { spec: { activeDeadlineSeconds: 1 } });
    await shop.sleep(40_000);
  }
  shop.check('no spare is created after the first has started', spares(shop).length <= 2);
});

test.serial('a change to Recreate starts no pod while a spare may still run', inShop, async (shop) => {
  const other = shop.machines.find((one) => one !== shop.tillNode)!;
  other.cut = 'both';
  const template = { metadata: { annotations: { version: '2' } } };
  await shop.write('PATCH', TILL, { spec: { strategy: { type: 'Recreate', rollingUpdate: null }, template } });
  await shop.sleep(60_000);
  shop.check('the rollout waits', tills(shop).length === 0);
  other.cut = 'none';
  await shop.within(200_000, 'the rollout continues', () => tills(shop).some(isReady) && spares(shop).length === 0);
});

test.serial('successors that may be bound to the dead node do not pile up there', inShop, async (shop) => {
  const victim = shop.tillNode;
  const preference = { matchFields: [{ key: 'metadata.name', operator: 'In', values: [victim.name] }] };
  const nodeAffinity = { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, preference }] };
  const spec = { affinity: { nodeAffinity }, tolerations: [{ operator: 'Exists', effect: 'NoSchedule' }] };
  await shop.write('PATCH', TILL, { spec: { template: { spec } } });
  await shop.settle();
  victim.powerOff();
  await shop.sleep(300_000);
  shop.check('only the primary is evicted', tills(shop).length === 2 && shop.answers('till'));
});

test.serial('a spare that was needed again waits the whole time before it is deleted', inShop, async (shop) => {
  const other = shop.machines.find((one) => one !== shop.tillNode)!;
  shop.tillNode.powerOff();
  const isReplaced = () => tills(shop).some((pod) => pod.spec.nodeName === other.name && isReady(pod));
  await shop.within(400_000, 'the pod is replaced', isReplaced);
  await shop.sleep(20_000);
  await shop.write('PATCH', `/api/v1/nodes/${other.name}`, { spec: { unschedulable: true } });
  await shop.write('PATCH', TILL, { spec: { replicas: 2 } });
  await shop.sleep(150_000);
  await shop.write('PATCH', TILL, { spec: { replicas: 1 } });
  await shop.sleep(100_000);
  shop.check('the wait begins again', spares(shop).some(isReady));
  await shop.within(90_000, 'the spare is deleted', () => spares(shop).length === 0);
});

/** Moves the node of a serving spare out of the site. The cordon keeps a replacement from starting. */
async function mistypeSite(shop: Shop) {
  const victim = shop.tillNode;
  const other = shop.machines.find((one) => one !== victim)!;
  const setSite = (site: string) =>
    shop.write('PATCH', `/api/v1/nodes/${other.name}`, { metadata: { labels: { [SITE_LABEL]: site } } });
  await shop.write('PATCH', `/api/v1/nodes/${other.name}`, { spec: { unschedulable: true } });
  victim.powerOff();
  await shop.within(120_000, 'the spare starts', () => spares(shop).some(isReady));
  await setSite('shpo');
  await shop.sleep(400_000);
  shop.check('the spare keeps running', spares(shop).some(isReady));
  return { victim, setSite };
}

test.serial("a started spare outlasts a mistake in its node's site label", inShop, async (shop) => {
  const { victim, setSite } = await mistypeSite(shop);
  await setSite('shop');
  await shop.sleep(200_000);
  shop.check('the spare still runs', spares(shop).some(isReady));
  // The node has forgotten its neighbor, and takes no address beside one that has never answered.
  await shop.write('PATCH', `/api/v1/nodes/${victim.name}`, { metadata: { labels: { [SITE_LABEL]: null } } });
  await shop.within(120_000, "the spare serves at the site's address", () => shop.answers('till'));
});

test.serial('a started spare outside its site is deleted once its primary is back', inShop, async (shop) => {
  const { victim } = await mistypeSite(shop);
  victim.startAgent();
  await shop.within(300_000, 'only the primary remains', () => spares(shop).length === 0 && tills(shop).some(isReady));
});

test.serial("a spare that started offline outlasts the removal of its node's site label", inShop, async (shop) => {
  const victim = shop.tillNode;
  const other = shop.machines.find((one) => one !== victim)!;
  const node = `/api/v1/nodes/${other.name}`;
  await shop.write('PATCH', node, { spec: { unschedulable: true } });
  other.cut = 'both';
  victim.powerOff();
  await shop.sleep(300_000);
  shop.check('the control plane takes the spare for dormant', !spares(shop).some(isReady));
  await shop.write('PATCH', node, { metadata: { labels: { [SITE_LABEL]: null } } });
  await shop.sleep(200_000);
  other.cut = 'none';
  await shop.within(200_000, 'the spare reports that it runs', () => spares(shop).some(isReady));
  await shop.sleep(30_000);
  shop.check('the spare keeps running', spares(shop).some(isReady));
});

const menuVolumes = {
  configMap: { configMap: { name: 'menu' } },
  projected: { projected: { sources: [{ configMap: { name: 'menu' } }] } },
};

for (const [type, source] of Object.entries(menuVolumes))
  test.serial(`a spare is not prepared while the ConfigMap of its ${type} volume is missing`, inShop, async (shop) => {
    const createMenu = () => shop.write('POST', `${CORE}/configmaps`, { metadata: { name: 'menu' }, data: { a: 'b' } });
    const isNamed = () => shop.risks.join().includes('configmap "menu" not found');
    await createMenu();
    const containers = [{ name: 'app', image: 'till:1', volumeMounts: [{ name: 'menu', mountPath: '/menu' }] }];
    const volumes = [{ name: 'menu', ...source }];
    await shop.write('PATCH', TILL, { spec: { template: { spec: { containers, volumes } } } });
    await shop.settle();
    await shop.write('DELETE', `${CORE}/configmaps/menu`);
    await shop.within(120_000, 'the status names the ConfigMap', isNamed);
    await createMenu();
    await shop.within(120_000, 'the spare is prepared again', () => !isNamed());
  });
