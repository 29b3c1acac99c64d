/** Service discovery and scraping through the gateway. The `monitoring` check tests them with a real Prometheus. */
import { onCluster } from '../../harness/cluster/on-cluster.js';
import { rawApi } from '../../harness/cluster/raw-api.js';
import { until } from '../../harness/deadlines.js';

const check = await onCluster({ nodes: 2 });

type Groups = readonly { readonly labels: Readonly<Record<string, string>> }[];

check(
  'a token that may only read /metrics/* scrapes every target, and nothing else',
  async (t, { k, namespace, troupe }) => {
    const metadata = { name: `${namespace}-scraper` };
    const rules = [{ nonResourceURLs: ['/metrics', '/metrics/*'], verbs: ['get'] }];
    await k.apply({ apiVersion: 'rbac.authorization.k8s.io/v1', kind: 'ClusterRole', metadata, rules });
    await k.ok('create serviceaccount scraper');
    const headers = { authorization: `Bearer ${(await k.ok('create token scraper')).trim()}` };
    const api = rawApi(troupe.kubeconfig);
    const get = (path: string) => api('GET', path, undefined, { anonymous: true, headers });
    for (const path of ['/metrics/targets', '/metrics/state', '/metrics/pods/a/b'])
      t.is((await get(path)).status, 403, path);
    await k.ok(
      `create clusterrolebinding ${metadata.name} --clusterrole=${metadata.name} --serviceaccount=${namespace}:scraper`,
    );
    const groups: Groups = (
      await until(
        () => get('/metrics/targets'),
        ({ status }) => status === 200,
      )
    ).body;
    const jobs = [
      'apiserver',
      'kube-controller-manager',
      'kube-scheduler',
      'kube-state-metrics',
      'kubelet',
      'troupe-host',
    ];
    t.deepEqual([...new Set(groups.map(({ labels }) => labels['job']!))].sort(), jobs);
    for (const { labels } of groups)
      t.is((await get(labels['__metrics_path__']!)).status, 200, labels['__metrics_path__']);
    const node = groups.find(({ labels }) => labels['node'])!.labels['node'];
    t.is((await get(`/metrics/nodes/${node}/pods`)).status, 404);
    t.is((await get(`/metrics/nodes/${node}/node-exporter`)).status, 400);
    t.is((await get(`/api/v1/nodes/${node}/proxy/pods`)).status, 403);
    t.is((await get('/monitoring/prometheus/api/v1/query?query=up')).status, 403);
    t.regex((await get('/metrics/targets?job=etcd')).body.message, /^unknown job "etcd"/);
    t.is((await api('GET', `/api/v1/nodes/${node}/proxy/configz`)).body.kubeletconfig.clusterDomain, 'cluster.local');
  },
);

check('writes are counted by HTTP method, and a target that is down is no API error', async (t, { k, troupe }) => {
  const api = rawApi(troupe.kubeconfig);
  await k.ok('create configmap counted');
  t.is((await api('GET', '/metrics/hosts/absent')).status, 503);
  const text: string = (await api('GET', '/metrics')).body;
  const labels = 'verb="POST",group="",version="v1",resource="configmaps",subresource="",scope="resource"';
  t.true(text.includes(`apiserver_request_total{${labels},code="201"}`));
  t.true(text.includes(`apiserver_request_sli_duration_seconds_bucket{${labels},le="1"}`));
  t.notRegex(text, /^apiserver_request_total\{verb="GET",group="",version="",.*code="503"/m);
});

check('kube_* series escape their labels and never repeat', async (t, { k, namespace, troupe }) => {
  const { uid } = (await k.get(`namespace ${namespace}`)).metadata;
  const owner = { apiVersion: 'example.test/v1', kind: 'Odd', name: 'a"b\\c\nd', uid };
  const ownerReferences = [owner, { ...owner, uid: `${uid}0` }];
  const spec = {
    schedulingGates: [{ name: 'example.test/wait' }],
    containers: [{ name: 'c', image: 'example.test/c:1' }],
  };
  await k.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'odd', ownerReferences }, spec });
  const api = rawApi(troupe.kubeconfig);
  const lines = String((await api('GET', '/metrics/state')).body).split('\n');
  const of = (name: string) => lines.filter((line) => line.startsWith(`${name}{namespace="${namespace}",pod="odd"`));
  t.is(of('kube_pod_owner').length, 1);
  t.true(of('kube_pod_owner')[0]!.includes(String.raw`owner_name="a\"b\\c\nd"`));
  t.regex(of('kube_pod_status_reason').join(), /reason="SchedulingGated"\} 1$/);
  t.deepEqual(of('kube_pod_status_unschedulable'), []);
  t.is((await api('GET', `/metrics/pods/${namespace}/odd`)).status, 400);
});
