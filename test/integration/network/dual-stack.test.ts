/** A dual-stack cluster, on a real Docker Engine and a real kernel. */
import { isIPv6 } from 'node:net';
import { until } from '../../harness/deadlines.js';
import { aPod } from '../../harness/fixtures/a-workload.js';
import { TEST_IMAGE } from '../../harness/cluster/images.js';
import { onCluster } from '../../harness/cluster/on-cluster.js';

const flags = ['--service-cidr', '10.96.0.0/12,fd00:10:96::/112'];
const check = await onCluster({ runtime: 'docker', flags });

const image = TEST_IMAGE;
const idle = { image, command: ['sh', '-c', 'trap "exit 0" TERM; sleep 100000 & wait'] };
const serve = { image, command: ['sh', '-c', 'exec nc -ll -p 8080 -e hostname'] };
const aService = (name: string, spec: object): object => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name },
  spec: { selector: { app: 'web' }, ports: [{ port: 80, targetPort: 8_080 }], ...spec },
});

check('pods and Services are reachable over IPv4 and IPv6, and NetworkPolicies apply to both', async (t, { k }) => {
  await k.apply(
    aPod('web', serve),
    aPod('client', idle),
    aService('both', { ipFamilyPolicy: 'RequireDualStack' }),
    aService('six', { ipFamilies: ['IPv6'] }),
    aService('usual', {}),
  );
  await k.ok('wait --for=condition=Ready pod --all --timeout=60s');
  const answers = async (host: string, port = 80) =>
    (await k.run(['exec', 'client', '--', 'sh', '-c', `nc -w 1 ${host} ${port} </dev/null`])).stdout.trim();
  const isAnswered = (host: string, wanted: boolean, port?: number) =>
    until(
      () => answers(host, port),
      (name) => (name === 'web') === wanted,
    );
  const families = (addresses: readonly string[]) => addresses.map(isIPv6);

  const podIps = (await k.get('pod web')).status.podIPs.map(({ ip }: { ip: string }) => ip);
  t.deepEqual(families(podIps), [false, true]);
  const { clusterIPs } = (await k.get('service both')).spec;
  t.deepEqual(families(clusterIPs), [false, true]);
  t.deepEqual(families((await k.get('service usual')).spec.clusterIPs), [false]);
  for (const address of clusterIPs) await isAnswered(address, true);
  await isAnswered('six', true);
  await isAnswered(podIps[1], true, 8_080);

  await k.apply({
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: { name: 'closed' },
    spec: { podSelector: { matchLabels: { app: 'web' } } },
  });
  for (const address of clusterIPs) await isAnswered(address, false);
});
