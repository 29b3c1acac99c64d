/** A CronJob of a site that goes offline, in the healing simulation's shop. */
import test from 'ava';
import { SITE_LABEL } from '../../schemas/sites/site.js';
import { runHealingSimulation } from './healing/run-healing-simulation.js';

const MINUTE_MS = 60_000;

test("an offline site's CronJob creates no Jobs, and makes up for one run when the site returns", async (t) => {
  const { failure } = await runHealingSimulation(1, async (shop) => {
    await shop.open();
    await shop.settle();
    for (const machine of shop.machines) machine.cut = 'both';
    await shop.sleep(10 * MINUTE_MS);
    const containers = [{ name: 'report', image: 'report:1' }];
    const template = { spec: { containers, restartPolicy: 'Never', nodeSelector: { [SITE_LABEL]: 'shop' } } };
    const spec = { schedule: '@every 10m', jobTemplate: { spec: { template } } };
    await shop.write('POST', '/apis/batch/v1/namespaces/default/cronjobs', { metadata: { name: 'report' }, spec });
    await shop.sleep(31 * MINUTE_MS);
    t.is(shop.hub.all('jobs.batch').length, 0);
    for (const machine of shop.machines) machine.cut = 'none';
    await shop.within(8 * MINUTE_MS, 'the missed run starts', () => shop.hub.all('jobs.batch').length > 0);
    await shop.sleep(30_000);
    t.is(shop.hub.all('jobs.batch').length, 1);
  });
  t.is(failure, undefined);
});

test.serial('a CronJob whose site is mistyped still creates its Job', async (t) => {
  const { failure } = await runHealingSimulation(1, async (shop) => {
    await shop.open();
    await shop.settle();
    const containers = [{ name: 'report', image: 'report:1' }];
    const template = { spec: { containers, restartPolicy: 'Never', nodeSelector: { [SITE_LABEL]: 'shpo' } } };
    const spec = { schedule: '* * * * *', jobTemplate: { spec: { template } } };
    await shop.write('POST', '/apis/batch/v1/namespaces/default/cronjobs', { metadata: { name: 'report' }, spec });
    await shop.within(3 * MINUTE_MS, 'the Job is created', () => shop.hub.all('jobs.batch').length > 0);
  });
  t.is(failure, undefined);
});
