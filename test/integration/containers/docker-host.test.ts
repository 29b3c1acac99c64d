/** DOCKER_HOST with a TCP address: the containers run on that engine, and are removed from it. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import test from 'ava';
import { aPod } from '../../harness/fixtures/a-workload.js';
import { engineOverTcp } from '../../harness/cluster/engine-proxy.js';
import { findDocker, TEST_IMAGE } from '../../harness/cluster/images.js';
import { findSkipReason } from '../../harness/cluster/on-cluster.js';
import { runTroupe, startTroupe } from '../../harness/cluster/troupe-process.js';

const why = await findSkipReason({ runtime: 'docker' });
const check = why ? test.skip : test.serial;

check(
  `a cluster's containers are created, reached and removed at the engine specified at its start${why ? ` (skipped: ${why})` : ''}`,
  async (t) => {
    const env = { DOCKER_HOST: `tcp://127.0.0.1:${await engineOverTcp(t)}` };
    const troupe = await startTroupe(t, { runtime: 'docker', as: { env } });
    await troupe.kubectl.apply(aPod('web', { image: TEST_IMAGE, command: ['sleep', '1000'] }));
    await troupe.kubectl.ok('wait --for=condition=Ready pod/web --timeout=60s');
    t.is(await troupe.kubectl.ok('exec web -- echo reached'), 'reached\n');
    const uid = (await troupe.kubectl.get('pod web')).metadata.uid;
    const label = [`io.kubernetes.pod.uid=${uid}`];
    const left = () => findDocker().then(({ docker }) => docker!.listContainers({ all: true, filters: { label } }));
    t.is((await left()).length, 2);

    const asked: string[] = [];
    const other = createServer(({ url = '' }, response) => {
      asked.push(url);
      response.end('OK');
    }).listen(0, '127.0.0.1');
    await once(other, 'listening');
    t.teardown(() => void other.close());
    const { port } = other.address() as AddressInfo;
    await runTroupe(['down', '--data', troupe.dataDirectory], { env: { DOCKER_HOST: `tcp://127.0.0.1:${port}` } });
    t.deepEqual(await left(), []);
    t.deepEqual(asked, [], "down sends no request to the current shell's DOCKER_HOST");
  },
);
