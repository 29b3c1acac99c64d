/** Services with their cluster IPs and ports, and other networking resources, with the real kubectl. */
import { until } from '../../harness/deadlines.js';
import { aDeployment } from '../../harness/fixtures/a-workload.js';
import { onCluster } from '../../harness/cluster/on-cluster.js';

const check = await onCluster({ nodes: 1 });

check('create service and expose allocate IPs and ports, which get and describe show', async (t, { k }) => {
  await k.ok('create service clusterip web --tcp=80:8080');
  await k.ok('create service nodeport out --tcp=80 --node-port=31234');
  await k.ok('create service externalname far --external-name example.com');
  await k.apply(aDeployment('app', { replicas: 1 }));
  t.is(await k.ok('expose deployment app --port=80 --type=LoadBalancer'), 'service/app exposed\n');
  const shown = await until(
    () => k.ok('get svc'),
    (text) => !text.includes('<pending>'),
  );
  t.regex(shown, /^NAME +TYPE +CLUSTER-IP +EXTERNAL-IP +PORT\(S\) +AGE\n/);
  t.regex(shown, /\nweb +ClusterIP +10\.\d+\.\d+\.\d+ +<none> +80\/TCP +/);
  t.regex(shown, /\nout +NodePort +10\.\d+\.\d+\.\d+ +<none> +80:31234\/TCP +/);
  t.regex(shown, /\nfar +ExternalName +<none> +example.com +<none> +/);
  t.regex(shown, /\napp +LoadBalancer +10\.\d+\.\d+\.\d+ +10\.0\.0\.1 +80:3[0-2]\d{3}\/TCP +/);
  const described = await k.ok('describe svc out');
  t.regex(described, /\nIP Family Policy: +SingleStack\nIP Families: +IPv4\nIP: +(10\.\d+\.\d+\.\d+)\nIPs: +\1\n/);
  t.regex(described, /\nNodePort: +80 +31234\/TCP\n/);
  const { clusterIP } = (await k.get('svc web')).spec;
  t.regex(await k.ok(`get ip ${clusterIP}`), new RegExp(`\\n${clusterIP} +services/${k.namespace}/web +`));
});

check('a node port in use is rejected, and deleting a Service frees its port and cluster IP', async (t, { k }) => {
  await k.ok('create service nodeport out --tcp=80 --node-port=31235');
  t.regex(
    await k.fails('create service nodeport again --tcp=80 --node-port=31235'),
    /spec\.ports\[0\]\.nodePort: Invalid value: 31235: provided port is already allocated/,
  );
  const { clusterIP } = (await k.get('svc out')).spec;
  await k.ok('delete svc out');
  await k.ok('create service nodeport again --tcp=80 --node-port=31235');
  await k.ok(`create service clusterip same --tcp=80 --clusterip=${clusterIP}`);
  t.is((await k.get('svc same')).spec.clusterIP, clusterIP);
});

check('Ingresses and NetworkPolicies are created, listed, described and explained', async (t, { k }) => {
  await k.ok('create ingress web --class=nginx --rule=example.com/api*=web:80 --rule=www.example.com/=web:http');
  await k.apply({
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: { name: 'closed' },
    spec: { podSelector: { matchLabels: { app: 'db' } }, ingress: [{ from: [{ podSelector: {} }] }] },
  });
  const shown = await k.ok('get ingress,netpol');
  t.regex(shown, /\ningress.networking.k8s.io\/web +nginx +example.com,www.example.com +80 +/);
  t.regex(shown, /\nnetworkpolicy.networking.k8s.io\/closed +app=db +/);
  t.regex(await k.ok('describe ingress web'), /\n +example.com +\n +\/api +web:80 /);
  t.regex(await k.ok('describe netpol closed'), /PodSelector: +app=db\n +Allowing ingress traffic:\n/);
  t.regex(await k.ok('explain ingress.spec.rules.http.paths'), /FIELDS:\n[^]*pathType\s+<string> -required-/);
});

check('the default objects of a new cluster exist, and Endpoints get a deprecation warning', async (t, { k }) => {
  const d = k.in('default');
  t.regex(await d.ok('get svc kubernetes'), /\nkubernetes +ClusterIP +10\.96\.0\.1 +<none> +443\/TCP +/);
  t.regex(await d.ok('get servicecidr'), /\nkubernetes +10\.96\.0\.0\/12 +/);
  const { stderr } = await d.run('get endpoints kubernetes');
  t.is(stderr, 'Warning: v1 Endpoints is deprecated in v1.33+; use discovery.k8s.io/v1 EndpointSlice\n');
  t.regex(await d.ok('get flowschemas'), /\ncatch-all +catch-all +10000 +ByUser +/);
  t.regex(await d.ok('get prioritylevelconfigurations'), /\nsystem +Limited +30 +64 +6 +50 +/);
});

check("a Service's EndpointSlice and Endpoints track the addresses of its pods", async (t, { k }) => {
  await k.apply(aDeployment('eps', { replicas: 2 }));
  await k.ok('rollout status deployment eps');
  await k.ok('expose deployment eps --port=80');
  const pods = async () => (await k.get('pods')).items.filter(({ metadata }: any) => !metadata.deletionTimestamp);
  const ips = (await pods()).map(({ status }: any) => status.podIP);
  const slices = async (): Promise<any[]> => (await k.get('endpointslices -l kubernetes.io/service-name=eps')).items;
  const readyIps = async (): Promise<string[]> =>
    (await slices()).flatMap(({ endpoints }: any) =>
      endpoints.flatMap(({ addresses, conditions }: any) => (conditions.ready ? addresses : [])),
    );
  await until(readyIps, ({ length }) => length === 2);
  t.deepEqual((await readyIps()).toSorted(), ips.toSorted());
  const [{ ports }, ...others] = await slices();
  t.deepEqual([ports, others], [[{ name: '', port: 80, protocol: 'TCP' }], []]);
  const listed = ips.toSorted().map((ip: string) => `${ip}:80`);
  await until(
    async () => k.ok('get endpoints eps'),
    (shown) => shown.includes(listed.join()),
  );
  const older = await k.ok('describe service eps');
  t.regex(older, new RegExp(`\\nEndpoints: +(${listed.join()}|${listed.toReversed().join()})\\n`));

  await k.ok('scale deployment eps --replicas=0');
  await until(readyIps, ({ length }) => length === 0);
  await k.ok('delete service eps');
  await until(slices, ({ length }) => length === 0);
  await until(
    () => k.ok('get endpoints -o name'),
    (names) => names === '',
  );
});

check('manual Endpoints of a Service without a selector are mirrored to an EndpointSlice', async (t, { k }) => {
  await k.apply({ apiVersion: 'v1', kind: 'Service', metadata: { name: 'db' }, spec: { ports: [{ port: 5432 }] } });
  const subsets = [{ addresses: [{ ip: '192.0.2.7' }], ports: [{ port: 5432 }] }];
  await k.apply({ apiVersion: 'v1', kind: 'Endpoints', metadata: { name: 'db' }, subsets });
  await until(
    () => k.ok('get endpointslices'),
    (shown) => /\ndb-\w+ +IPv4 +5432 +192\.0\.2\.7 /.test(shown),
  );
  await k.ok('delete endpoints db');
  await until(
    () => k.ok('get endpointslices -o name'),
    (shown) => shown === '',
  );
  t.pass();
});
