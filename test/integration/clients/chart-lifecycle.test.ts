/**
 * Follows a database from installation until its disk space is freed. It runs on a dedicated Docker Engine, which the
 * test restarts.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'ava';
import Docker from 'dockerode';
import { startTestEngine } from '../../../tools/test-runner/test-engine.js';
import { dockerHostOf, dockerOptions } from '../../../node-agent/containers/docker-address.js';
import { deadlineFor, until } from '../../harness/deadlines.js';
import { findSkipReason } from '../../harness/cluster/on-cluster.js';
import { runTroupe, startTroupe } from '../../harness/cluster/troupe-process.js';
import { installers } from './charts/installers.js';
import { makeServerImages, whyNoServers } from '../../harness/fixtures/server-images.js';
import { inPod, postgresql } from './charts/shop.js';

const deadlineMs = 180_000;
const why = process.getuid?.() === 0 ? ((await findSkipReason({ runtime: 'docker' })) ?? whyNoServers()) : 'needs root';
const check = why ? test.skip : test;
/** Prefers Helm if it is installed. */
const installer = installers.at(-1)!;

check(
  `a PostgreSQL chart installed with ${installer.title} keeps its data through kill -9 and restarts of Troupe and Docker, and purging its deleted PVCs frees the disk${why ? ` (skipped: ${why})` : ''}`,
  async (t) => {
    t.timeout(deadlineFor(10 * deadlineMs));
    const { engine, entering, restart, stop } = await startTestEngine();
    t.teardown(stop);
    if (engine.kind === 'absent') return t.fail(engine.reason);
    await makeServerImages(new Docker(dockerOptions(engine.docker)));
    const as = { entering, env: { DOCKER_HOST: dockerHostOf(engine.docker) } };
    const troupe = await startTroupe(t, { runtime: 'docker', as });
    const k = troupe.kubectl.in(postgresql.name);
    const status = async () => (await k.get('pod shop-postgresql-0')).status.containerStatuses[0];

    await installer.install(k, postgresql);
    const first = await status();
    t.true(first.ready, 'the installation waited until the pod was ready');

    let orders = '';
    /**
     * Places an order, injects the fault, and checks that all orders survive. Returns the container's ID afterwards.
     */
    const through = async (order: string, fault: () => Promise<void>): Promise<string> => {
      await postgresql.order(k, order);
      orders += `${order}\n`;
      await fault();
      const listed = () => inPod(k, postgresql, postgresql.listsOrders);
      t.is(await until(listed, Boolean, deadlineMs), orders);
      return (await until(status, ({ ready }) => ready, deadlineMs)).containerID;
    };
    /** Right after a Docker restart, the API still shows the old container. */
    const isReplaced = (id: string) => until(status, (now) => now.ready && now.containerID !== id, deadlineMs);

    t.is(await through('bread', () => troupe.crash()), first.containerID);
    t.is(await through('cake', () => troupe.restartGateway()), first.containerID);
    const second = await through('milk', async () => {
      await restart();
      await isReplaced(first.containerID);
    });
    await through('tea', async () => {
      await troupe.crash(restart);
      await isReplaced(second);
    });

    const folders: string[] = (await k.get('pv')).items.map(({ spec }: any) => spec.local.path);
    const hasDatabase = () => folders.some((folder) => existsSync(path.join(folder, 'data', 'pgdata', 'PG_VERSION')));
    await installer.uninstall(k, postgresql);
    await k.ok('wait --for=delete pod/shop-postgresql-0 --timeout=180s', { timeoutMs: deadlineMs });
    t.true(hasDatabase(), "a StatefulSet's PVCs outlive the release");
    await k.ok('delete pvc --all', { timeoutMs: deadlineMs });
    await until(
      () => k.ok('get pv -o name'),
      (names) => names === '',
      deadlineMs,
    );
    const volume = (...args: string[]) => runTroupe(['volume', ...args, '--kubeconfig', troupe.kubeconfig], as);
    const { items } = JSON.parse((await volume('list', '--deleted', '-o', 'json')).stdout);
    t.is(items.length, folders.length);
    for (const { namespace, claim } of items) await volume('purge', `${namespace}/${claim}`, '--yes');
    const left = async () => readdirSync(path.dirname(folders[0]!));
    t.deepEqual(await until(left, ({ length }) => length === 0, deadlineMs), [], 'no renamed directory is left behind');
    // A deleted directory uses disk space for as long as it is mounted somewhere.
    const mounts = readFileSync('/proc/self/mountinfo', 'utf8').split('\n');
    t.deepEqual(
      mounts.filter((line) => folders.some((folder) => line.includes(path.basename(folder)))),
      [],
    );
  },
);
