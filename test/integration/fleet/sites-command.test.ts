/** `troupe sites` and the heartbeats of a site, on real processes. */
import test from 'ava';
import type { SiteReport } from '../../../schemas/sites/site-report.js';
import { ClusterProcesses, whyNoCluster } from '../../harness/cluster/cluster-processes.js';
import { until } from '../../harness/deadlines.js';
import { findKubectl } from '../../harness/programs/kubectl.js';
import { runTroupe } from '../../harness/cluster/troupe-process.js';

const found = findKubectl();
const why = whyNoCluster() ?? (found.binary === undefined ? found.why : undefined);
const real = why === undefined ? test : (title: string) => test.skip(`${title} (${why})`, () => {});

const REPORT = '/apis/troupe.dev/v1/sites/shop/report';

const site = (heartbeatSeconds: number) => ({
  apiVersion: 'troupe.dev/v1',
  kind: 'Site',
  metadata: { name: 'shop' },
  spec: { heartbeatSeconds },
});

real('troupe sites reports a node through a host restart and an outage, to users who may read it', async (t) => {
  const cluster = await ClusterProcesses.start({ hosts: 1 });
  t.teardown(() => cluster.stop());
  const { kubectl, hosts, nodes } = cluster;
  const sites = async (...words: readonly string[]) =>
    (await runTroupe(['sites', '--kubeconfig', cluster.kubeconfig, ...words])).stdout;
  const report = async () => (JSON.parse(await kubectl.ok(`get --raw ${REPORT}`)) as SiteReport).nodes[0];
  const nodeName: string = (await kubectl.get('nodes')).items[0].metadata.name;
  const spec = { nodeName, containers: [{ name: 'app', image: 'app:1' }] };
  const createPod = (name: string) => kubectl.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec });

  t.is(await sites(), 'No sites found.\n');
  await t.throwsAsync(sites('shop'), { message: /site "shop" not found/ });
  t.regex(await kubectl.fails('apply -f -', { input: JSON.stringify(site(1)) }), /heartbeatSeconds.*greater than/);
  await kubectl.apply(site(3_600));
  await kubectl.ok(`label node ${nodeName} troupe.dev/site=shop`);
  await until(report, (node) => (node?.traffic?.sentBytes ?? 0) > 0);
  t.regex(await sites(), /^shop +1\/1 +\d+s ago +[\d.]+ (KiB|B) +[\d.]+ (KiB|B) +\d+\.\d+\S* +<none>$/m);
  t.like(JSON.parse(await sites('-o', 'json')), {
    sites: [{ name: 'shop', nodes: [{ name: nodeName, ready: true }] }],
  });

  t.regex(await kubectl.fails(`get --raw ${REPORT} --as jane`), /cannot get resource "sites\/report"/);
  const rules = [{ apiGroups: ['troupe.dev'], resources: ['sites/report'], verbs: ['get'] }];
  await kubectl.apply({
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'ClusterRole',
    metadata: { name: 'r' },
    rules,
  });
  await kubectl.ok('create clusterrolebinding r --clusterrole r --user jane');
  t.regex(await kubectl.ok(`get --raw ${REPORT} --as jane`), /"pendingPods":0/);

  // The next heartbeat is an hour away, so the pod starts only if the new node link prompts the agent to resume.
  await hosts[0]!.stop();
  hosts[0]!.start();
  await cluster.ready();
  await createPod('delivered');
  await kubectl.ok('wait pod/delivered --for=condition=Ready --timeout=60s');
  const lease = await kubectl.get(`lease ${nodeName} -n kube-node-lease`);
  t.true(lease.spec.leaseDurationSeconds > 3_600);

  await nodes[0]!.stop('SIGKILL');
  await createPod('waiting');
  await kubectl.ok('delete pod delivered --wait=false');
  await until(report, (node) => node?.pendingPods === 2);
  t.regex(await sites('shop'), new RegExp(`^${nodeName} .* 2 pods`, 'm'));
});

real('a labeled node is reserved while its Site does not exist', async (t) => {
  const cluster = await ClusterProcesses.start({ hosts: 1 });
  t.teardown(() => cluster.stop());
  const { kubectl } = cluster;
  const taints = () => kubectl.ok('get nodes -o jsonpath={.items[*].spec.taints[*].key}');
  const untilReserved = (isReserved: boolean) => until(taints, (keys) => keys.includes('reserved-site') === isReserved);
  await kubectl.ok('label nodes --all troupe.dev/site=shop');
  t.regex(await untilReserved(true), /troupe\.dev\/reserved-site/);
  await kubectl.apply({ ...site(60), spec: { reserved: false } });
  await untilReserved(false);
  await kubectl.ok('delete site shop');
  await untilReserved(true);
});
