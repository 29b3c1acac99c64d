/** The node agent is killed as an actor, again and again, during a rollout of real containers. */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'ava';
import type { ActorList } from '../../../schemas/chaos/actors-api.js';
import type { Pod } from '../../../schemas/meta/object.js';
import { TEST_IMAGE } from '../../harness/cluster/images.js';
import { requestProxy } from '../../harness/cluster/ingress-proxy-fixture.js';
import { freePort } from '../../harness/cluster/nats-server.js';
import { findSkipReason } from '../../harness/cluster/on-cluster.js';
import { rawApi } from '../../harness/cluster/raw-api.js';
import { startTroupe } from '../../harness/cluster/troupe-process.js';
import { deadlineFor, until, waitFor } from '../../harness/deadlines.js';
import { aDeployment, aPod } from '../../harness/fixtures/a-workload.js';
import { findServer } from '../../harness/programs/debian-binary.js';
import { sized } from '../../harness/test-size.js';

const found = findServer('haproxy');
const why = (await findSkipReason({ runtime: 'docker' })) ?? (found.binary === undefined ? found.why : undefined);
const check = why ? test.skip : test.serial;

const KILLS = sized({ short: 30, long: 300 });
/** Pools of connections to the engine vary by a few. */
const DESCRIPTORS_SLACK = 10;

const serve = 'mkdir /www; echo ok > /www/index.html; httpd -p 8080 -h /www; trap "exit 0" TERM; sleep 100000 & wait';
const web = aDeployment('web', {
  image: TEST_IMAGE,
  command: ['sh', '-c', serve],
  container: { readinessProbe: { tcpSocket: { port: 8_080 }, periodSeconds: 1 } },
  pod: { terminationGracePeriodSeconds: 30 },
});
const request = 'while :; do wget -qO- http://web 2>&1; sleep 0.1; done';

check(
  `killing the agent fails no request, restarts no container and leaks nothing${why ? ` (skipped: ${why})` : ''}`,
  async (t) => {
    const ports = { http: await freePort(), https: await freePort() };
    const env = { PATH: `${path.dirname(found.binary!)}:${process.env['PATH']}` };
    const flags = ['--edge-ports', `${ports.http},${ports.https}`];
    const troupe = await startTroupe(t, { runtime: 'docker', flags, as: { env } });
    const [k, api] = [troupe.kubectl, rawApi(troupe.kubeconfig)];
    const askIngress = (): Promise<string> =>
      requestProxy(ports, { host: 'web.example' }).then(
        ({ status }) => String(status),
        ({ code }: NodeJS.ErrnoException) => code ?? '',
      );
    const agent = async () => ((await api('GET', '/troupe/v1/actors?search=node-agent/')).body as ActorList).actors[0]!;
    let kills = 0;
    const kill = async (): Promise<void> => {
      const fault = { action: 'kill', target: 'actor', selector: 'node-agent/*' };
      await waitFor(async () => (await api('POST', '/troupe/v1/faults', JSON.stringify(fault))).status === 201);
      kills++;
      await waitFor(async () => !(await agent()).isDown);
    };
    const count = () => ({
      descriptors: readdirSync(`/proc/${troupe.pid}/fd`).length,
      children: readFileSync(`/proc/${troupe.pid}/task/${troupe.pid}/children`, 'utf8').split(' ').length,
    });

    await k.apply(web);
    await k.ok('expose deployment web --port=80 --target-port=8080');
    await k.ok('create ingress web --rule=web.example/*=web:80');
    await until(askIngress, (answer) => answer === '200');
    await k.apply(aPod('client', { image: TEST_IMAGE, command: ['sh', '-c', request] }));
    await k.ok(`wait --for=condition=Ready pod --all --timeout=${deadlineFor()}ms`);

    const answers = new Set<string>();
    let isRollingOut = true;
    const repeat = async (step: () => Promise<unknown>) => {
      while (isRollingOut) await step();
    };
    const load = repeat(async () => answers.add(await askIngress()));
    const killing = repeat(() => kill().then(() => k.ok('get nodes')));
    await k.ok('rollout restart deployment web');
    await k
      .ok(`rollout status deployment web --timeout=${deadlineFor(60_000)}ms`)
      .finally(() => (isRollingOut = false));
    await Promise.all([load, killing]);
    const pods = async () => (await k.get('pods')).items as Pod[];
    await until(pods, ({ length }) => length === 3);

    const before = count();
    for (let i = 0; i < KILLS; i++) await kill();
    const hasSettled = ({ descriptors, children } = count()) =>
      descriptors <= before.descriptors + DESCRIPTORS_SLACK && children <= before.children;
    await waitFor(hasSettled, () => JSON.stringify({ before, after: count() }));
    t.log({ kills, before, after: count() });

    t.like(await agent(), { restarts: kills, isDown: false, lastError: 'killed by an operator' });
    t.deepEqual([...answers], ['200']);
    t.deepEqual([...new Set((await k.run('logs client')).stdout.trim().split('\n'))], ['ok']);
    const states = (await pods()).map(({ status }) => status?.containerStatuses?.[0]);
    t.deepEqual(
      states.map((state) => [state?.ready, state?.restartCount]),
      states.map(() => [true, 0]),
    );
  },
);
