/** What the charts of common add-ons need from a cluster of simulated nodes, with the real kubectl. */
import { until } from '../../harness/deadlines.js';
import { aPod, type WorkloadOptions } from '../../harness/fixtures/a-workload.js';
import { onCluster } from '../../harness/cluster/on-cluster.js';

const check = await onCluster({ nodes: 1 });

const aPodWith = (name: string, metadata: object, options: WorkloadOptions = {}): object => ({
  ...aPod(name, options),
  metadata: { name, ...metadata },
});

check('pods with runAsNonRoot and with probes on the host network become ready', async (t, { k }) => {
  const securityContext = { runAsNonRoot: true };
  const probed = (handler: object) => ({
    pod: { hostNetwork: true },
    container: { readinessProbe: { ...handler, periodSeconds: 1 }, livenessProbe: { ...handler, periodSeconds: 1 } },
  });
  const ready = {
    'not-root': { pod: { securityContext } },
    http: probed({ httpGet: { port: 9100 } }),
    localhost: probed({ httpGet: { host: 'localhost', port: 9101 } }),
    tcp: probed({ tcpSocket: { host: '127.0.0.1', port: 9102 } }),
    grpc: probed({ grpc: { port: 9103 } }),
  };
  const annotations = { 'simulated.troupe.dev/never-ready': 'true' };
  await k.apply(
    ...Object.entries(ready).map(([name, options]) => aPod(name, options)),
    aPodWith('unready', { annotations }, probed({ httpGet: { port: 9104 } })),
    aPod('root', { image: 'example.test/root:1', pod: { securityContext } }),
  );
  await k.ok(['wait', '--for=condition=Ready', '--timeout=60s', 'pod', ...Object.keys(ready)]);
  const events = await until(
    () => k.ok('get events --field-selector type=Warning'),
    (text) => /pod\/unready .*statuscode: 503/.test(text) && /pod\/root .*image will run as root/.test(text),
  );
  t.notRegex(events, /no route to host|connection refused|NOT_SERVING/);
});

check('the pods of a Helm release start without their Secrets, and its hook pods succeed', async (t, { k }) => {
  const needsSecrets = {
    pod: { volumes: [{ name: 'tls', secret: { secretName: 'made-by-hook' } }] },
    container: {
      volumeMounts: [{ name: 'tls', mountPath: '/tls' }],
      env: [{ name: 'PASSWORD', valueFrom: { secretKeyRef: { name: 'made-by-hook', key: 'auth' } } }],
      envFrom: [{ secretRef: { name: 'made-by-hook' } }],
    },
  };
  const labels = { 'app.kubernetes.io/managed-by': 'Helm' };
  await k.apply(
    aPodWith('of-chart', { labels }, needsSecrets),
    aPodWith('strict', { labels, annotations: { 'simulated.troupe.dev/missing-secrets': 'wait' } }, needsSecrets),
    aPod('plain', needsSecrets),
    aPodWith('hook', { annotations: { 'helm.sh/hook': 'test' } }, { pod: { restartPolicy: 'Never' } }),
  );
  await k.ok('wait --for=condition=Ready --timeout=60s pod/of-chart');
  await k.ok('wait --for=jsonpath={.status.phase}=Succeeded --timeout=60s pod/hook');
  t.is(await k.ok('get pods plain strict -o jsonpath={.items[*].status.phase}'), 'Pending Pending');
});

check('a load balancer gets an address, and yields to a controller that keeps clearing it', async (t, { k }) => {
  await k.ok('create service loadbalancer front --tcp=8099:8099');
  const address = () => k.ok('get service front -o jsonpath={.status.loadBalancer.ingress[*].ip}');
  const cleared = JSON.stringify({ status: { loadBalancer: { ingress: null } } });
  for (let round = 0; round < 2; round++) {
    await until(address, Boolean);
    await k.ok(['patch', 'service', 'front', '--subresource=status', '--type=merge', '-p', cleared]);
  }
  await until(() => k.ok('get events --field-selector reason=LoadBalancerYielded -o name'), Boolean);
  t.is(await address(), '');
});

check('pods/placement is in discovery, and the roles view, edit and admin may read it', async (t, { k }) => {
  const { resources } = JSON.parse(await k.ok('get --raw /api/v1'));
  t.like(
    resources.find(({ name }: { name: string }) => name === 'pods/placement'),
    { verbs: ['get'] },
  );
  for (const role of ['view', 'edit', 'admin']) {
    await k.ok(`create rolebinding ${role} --clusterrole=${role} --user=${role}`);
    await until(
      () => k.run(`auth can-i get pods --subresource=placement --as=${role}`),
      ({ code }) => code === 0,
    );
  }
});
