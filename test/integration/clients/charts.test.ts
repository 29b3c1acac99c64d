/** Installs charts as users do, on real containers: with kubectl, and with each installed Helm version. */
import { readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import Docker from 'dockerode';
import { until } from '../../harness/deadlines.js';
import { findHelms, runHelm } from '../../harness/programs/helm.js';
import { KubectlSession } from '../../harness/cluster/kubectl-session.js';
import { findSkipReason } from '../../harness/cluster/on-cluster.js';
import { startTroupe } from '../../harness/cluster/troupe-process.js';
import { chartDirectory, installers, renderedFile, rolledOut } from './charts/installers.js';
import { makeServerImages, whyNoServers } from '../../harness/fixtures/server-images.js';
import { inPod, logCollector, postgresql, psql, redis, type Shop } from './charts/shop.js';

const deadlineMs = 90_000;
const why = (await findSkipReason({ runtime: 'docker' })) ?? whyNoServers();
const docker = new Docker();
const helms = findHelms();

const check = (title: string, body: (t: ExecutionContext) => Promise<void>) =>
  why ? test.skip(`${title} (skipped: ${why})`, body) : test.serial(title, body);

if (!why) test.before(() => makeServerImages(docker));
if (helms.length === 0) test.skip('charts install with Helm (skipped: no helm is on the PATH)', () => undefined);

/** Waits until the shop has exactly these orders and this setting. */
async function has(k: KubectlSession, shop: Shop, orders: readonly string[], setting: string): Promise<void> {
  const found = async () => [await inPod(k, shop, shop.listsOrders), await inPod(k, shop, shop.tellsSetting)];
  const expected = orders.map((order) => `${order}\n`).join('');
  await until(found, ([list, told]) => list === expected && told!.includes(setting), deadlineMs);
}

async function containers(k: KubectlSession): Promise<string[]> {
  const { items } = await k.get('pods -l app.kubernetes.io/instance=shop');
  return items.flatMap(({ status }: any) => status.containerStatuses.map(({ containerID }: any) => containerID));
}

async function collectorIn(dataDirectory: string): Promise<Shop> {
  const { DockerRootDir } = await docker.info();
  return logCollector(path.join(DockerRootDir, 'containers'), path.join(dataDirectory, 'gathered-logs'));
}

for (const installer of installers)
  check(
    `charts installed with ${installer.title} keep their data through kill -9, an interrupted upgrade and a rollback`,
    async (t) => {
      const troupe = await startTroupe(t, { runtime: 'docker' });
      const shops = [postgresql, redis, await collectorIn(troupe.dataDirectory)];
      const each = <T>(step: (k: KubectlSession, shop: Shop) => Promise<T>) =>
        Promise.all(shops.map((shop) => step(troupe.kubectl.in(shop.name), shop)));

      await each((k, shop) => installer.install(k, shop));
      await each((k, shop) => shop.order(k, 'bread'));
      await each((k, shop) => has(k, shop, ['bread'], shop.change.usual));
      const before = await each(containers);
      await troupe.crash();
      await each((k, shop) => has(k, shop, ['bread'], shop.change.usual));
      t.deepEqual(await each(containers), before);

      await each((k, shop) => installer.beginUpgrade(k, shop, shop.change));
      await troupe.crash();
      await each(rolledOut);
      await each((k, shop) => has(k, shop, ['bread'], shop.change.value));
      await each((k, shop) => shop.order(k, 'cake'));
      await each((k, shop) => installer.rollBack(k, shop));
      await each((k, shop) => has(k, shop, ['bread', 'cake'], shop.change.usual));

      const k = troupe.kubectl.in(postgresql.name);
      await k.ok(['patch', 'cronjob/shop-postgresql-pgdump', '-p={"spec":{"schedule":"@every 1s"}}']);
      await troupe.crash();
      const dumped = () => inPod(k, postgresql, ['grep', 'cake', '/backup/dump.sql']);
      await until(dumped, (found) => found !== '', deadlineMs);
      await k.ok(['exec', postgresql.workload, '--', ...psql('CREATE DATABASE copy')]);
      await k.ok(['exec', postgresql.workload, '--', 'psql', '-U', 'postgres', '-d', 'copy', '-f', '/backup/dump.sql']);
      t.is(await inPod(k, postgresql, psql('SELECT note FROM orders ORDER BY id', 'copy')), 'bread\ncake\n');
    },
  );

for (const helm of helms) {
  check(
    `${helm.title} runs a chart's hooks and tests, waits through kill -9, and rolls back a failed upgrade`,
    async (t) => {
      const troupe = await startTroupe(t, { runtime: 'docker' });
      const k = troupe.kubectl.in(postgresql.name);
      const ask = (query: string) => inPod(k, postgresql, psql(query));
      const password = async () => (await k.get('secret shop-postgresql')).data['postgres-password'];
      const change = (verb: string, ...flags: string[]) =>
        runHelm(helm, k, [verb, 'shop', chartDirectory(postgresql), '--timeout=180s', ...flags]);
      t.regex(await change('install', '--create-namespace', '--wait'), /revision 1\.\nIts password:/);
      const first = await password();
      await postgresql.order(k, 'bread');
      await t.throwsAsync(change('upgrade', '--wait', '--timeout=20s', '--set=configuration.work_mem=plenty'));
      await runHelm(helm, k, ['rollback', 'shop', '--wait', '--timeout=180s']);
      const [release] = JSON.parse(await runHelm(helm, k, ['list', '-o=json']));
      t.like(release, { revision: '3', status: 'deployed' });
      const pod = async () => (await k.run('get pods shop-postgresql-0 -o jsonpath={.metadata.uid}')).stdout;
      const before = await pod();
      const upgrading = change('upgrade', '--wait', '--set=configuration.work_mem=1022kB');
      // Helm 4 gives up if its first status check fails.
      await until(pod, (found) => found !== '' && found !== before, deadlineMs);
      await troupe.crash();
      await upgrading;
      t.is(
        await ask('SELECT revision FROM visits'),
        '1\n1\n4\n',
        'hooks ran only for the manifests that were rolled out',
      );
      t.is(await password(), first);
      await runHelm(helm, k, ['test', 'shop']);
      t.is(await k.ok('logs shop-postgresql-test'), '1\n');
      await runHelm(helm, k, ['uninstall', 'shop', '--wait']);
      t.is(await k.ok('get sts,deploy,ds,cj,svc,secret,pdb,netpol -o name'), '');
      await change('install', '--wait');
      t.is(await ask('SELECT note FROM orders'), 'bread\n', "a StatefulSet's PVCs outlive the release");
    },
  );

  test(`the committed manifests are what ${helm.title} renders`, async (t) => {
    for (const chart of [postgresql, redis, logCollector('', '')]) {
      const nowhere = new KubectlSession(path.join(tmpdir(), 'no-cluster'), chart.name);
      const line = ['template', 'shop', chartDirectory(chart), '--no-hooks', '--set=auth.password=open-sesame'];
      const rendered = (await runHelm(helm, nowhere, line)).replaceAll('\n\n', '\n'); // Helm 4 adds empty lines.
      t.is(rendered, readFileSync(renderedFile(chart), 'utf8'), chart.name);
    }
  });
}
