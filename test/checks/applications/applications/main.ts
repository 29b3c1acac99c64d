/**
 * `npm run check -- applications 3` runs applications from unmodified manifests on a lab with that many machines: a
 * guestbook, a shop of ten services and a database with three replicas, which all rely on cluster DNS. It also installs
 * Helm charts and, if Go is available, a metrics adapter. `-- 3 redis adapter` selects applications.
 */
import Docker from 'dockerode';
import type { Lab } from '../../../../tools/lab/lab.js';
import { until } from '../../../harness/deadlines.js';
import { reportSkip, selectParts } from '../../runner/parts.js';
import { makeServerImages, whyNoServers } from '../../../harness/fixtures/server-images.js';
import { checkInLab } from '../../../harness/lab/check-in-lab.js';
import { ensureTestImage } from '../../../harness/cluster/images.js';
import { KubectlSession } from '../../../harness/cluster/kubectl-session.js';
import { checkLogCollector, replicatedRedis, whyNoCollector, whyNoHelm } from './charts.js';
import { manifest, patiently } from './manifests.js';
import { metricsAdapter, whyNoAdapter } from './metrics-adapter.js';
import { shop, shopPage } from './shop.js';

interface Application {
  readonly use: (k: KubectlSession, lab: Lab) => Promise<void>;
  /** The reason to skip the application on this machine, if any. */
  readonly whyNot?: string | undefined;
}

const [count = '3', ...asked] = process.argv.slice(2);
const machines = Number(count);

async function inNamespace({ kubeconfig }: Lab, name: string): Promise<KubectlSession> {
  await new KubectlSession(kubeconfig, 'default').ok(`create namespace ${name}`);
  return new KubectlSession(kubeconfig, name);
}

/** Checks that an entry written through one frontend can be read through the others. */
async function guestbook(k: KubectlSession): Promise<void> {
  await k.ok(`apply -f ${manifest('guestbook.yaml')}`);
  for (const name of ['redis-leader', 'redis-follower', 'frontend'])
    await patiently(k, `rollout status deployment/${name}`);
  const page = (query = '') => ask(k, 'deployment/redis-leader', `http://frontend/cgi-bin/guestbook${query}`);
  await until(
    () => page('?ann'),
    (book) => book.includes('ann'),
    60_000,
  );
  await page('?bob');
  await until(page, (book) => /ann\n(ann\n)*bob\n$/.test(book));
}

async function tenServices(k: KubectlSession): Promise<void> {
  await k.apply(...shop);
  await patiently(k, 'wait --for=condition=Available deployment --all');
  await until(
    () => ask(k, 'deployment/email', 'http://frontend:5000/cgi-bin/page'),
    (page) => page === shopPage(),
  );
}

/** Checks that a write acknowledged by all three replicas can be read from each, even after one is replaced. */
async function database(k: KubectlSession): Promise<void> {
  await k.ok(`apply -f ${manifest('database.yaml')}`);
  await patiently(k, 'rollout status statefulset/db');
  const { items } = await k.get('pods -l app=db');
  const nodes = new Set(items.map(({ spec }: { spec: { nodeName: string } }) => spec.nodeName));
  if (nodes.size !== Math.min(machines, 3))
    throw new Error(`the database replicas are spread over only ${nodes.size} nodes`);
  const redis = (pod: string, ...words: readonly string[]) => k.ok(['exec', pod, '--', 'redis-cli', ...words]);
  const order = ['sh', '-c', '(echo set order 42; echo wait 2 1000) | redis-cli'];
  await until(
    () => k.ok(['exec', 'db-0', '--', ...order]),
    (text) => text === 'OK\n2\n',
    60_000,
  );
  await k.ok('delete pod db-1');
  await patiently(k, 'rollout status statefulset/db');
  for (const pod of ['db-0', 'db-1', 'db-2'])
    await until(
      () => redis(pod, '-h', `${pod}.db`, 'get', 'order'),
      (text) => text.trim() === '42',
    );
  await until(
    () => redis('db-0', '-h', 'db-read', 'get', 'order'),
    (text) => text.trim() === '42',
  );
}

const ask = async (k: KubectlSession, from: string, url: string): Promise<string> =>
  (await k.run(['exec', from, '--', 'wget', '-qO-', url])).stdout;

const applications: Readonly<Record<string, Application>> = {
  guestbook: { use: guestbook },
  shop: { use: tenServices },
  database: { use: database },
  redis: { use: replicatedRedis, whyNot: whyNoHelm() },
  collector: { use: checkLogCollector, whyNot: whyNoCollector() },
  adapter: { use: metricsAdapter, whyNot: whyNoAdapter() },
};

const names = selectParts(Object.keys(applications), asked);

await checkInLab(machines, async (lab, progress) => {
  const why = whyNoServers();
  if (why !== undefined) throw new Error(why);
  await progress.step('Building images', async () => {
    for (const { docker } of lab.machines) {
      await ensureTestImage(new Docker(docker));
      await makeServerImages(new Docker(docker));
    }
  });
  for (const [name, { use, whyNot }] of Object.entries(applications)) {
    if (!names.includes(name)) continue;
    if (whyNot === undefined)
      await progress.step(`Testing ${name}`, async () => use(await inNamespace(lab, name), lab));
    else reportSkip(name, whyNot);
  }
  return true;
});
