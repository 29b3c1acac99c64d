/** The verdict on a site's survival, and what keeps it true, in the healing simulation's shop. */
import test from 'ava';
import { runHealingSimulation } from './healing/run-healing-simulation.js';
import type { Shop } from './healing/shop.js';
import {
  changeTill,
  removedImage,
  returnBesideFullDisk,
  shortageWithoutRoom,
  stalledRollout,
} from './healing/verdict-episodes.js';

const inShop = test.macro(async (t, story: (shop: Shop) => Promise<void>) => {
  const { failure } = await runHealingSimulation(1, async (shop) => {
    await shop.open();
    await shop.settle();
    await story(shop);
    await shop.settle();
  });
  t.is(failure, undefined);
});

const names = (shop: Shop, text: string) =>
  shop.within(90_000, `the status names "${text}"`, () => shop.risks.join().includes(text));

test.serial('a returning link keeps the spares on a full disk', inShop, returnBesideFullDisk);

test.serial('an online site pauses the pods that fit nowhere else', inShop, shortageWithoutRoom);

test.serial('an online site evicts a pod that fits on another node', inShop, async (shop) => {
  const pressed = shop.tillNode;
  pressed.shortOf = 'memory';
  await shop.within(120_000, 'the till moves', () =>
    shop.pods.some(({ metadata, spec }) => metadata.labels?.['app'] === 'till' && spec.nodeName !== pressed.name),
  );
  pressed.shortOf = undefined;
  await shop.sleep(120_000);
  await shop.write('DELETE', '/api/v1/namespaces/default/pods?fieldSelector=status.phase%3DFailed');
});

test.serial('a removed image turns the verdict, and is pulled again', inShop, removedImage);

test.serial('the old spare stands in for a new pod on the same node', inShop, (shop) =>
  stalledRollout(shop, false, true),
);

test.serial('the old version stands in for a new pod on another node', inShop, (shop) =>
  stalledRollout(shop, true, true),
);

test.serial('the verdict names a host port, a slow probe and a full disk', inShop, async (shop) => {
  await changeTill(shop, { ports: [{ containerPort: 80, hostPort: 8_080 }] });
  await names(shop, 'hostPort 8080');
  await changeTill(shop, { readinessProbe: { exec: { command: ['true'] }, initialDelaySeconds: 30 } });
  await names(shop, 'delay its spare by 30 s');
  await changeTill(shop, {});
  await shop.settle();
  const other = shop.machines.find((one) => one !== shop.tillNode)!;
  other.shortOf = 'disk';
  await names(shop, `${other.name} has DiskPressure`);
  other.shortOf = undefined;
});
