/** NetworkPolicies on a real Docker Engine and a real kernel, tested with connections from pods. */
import { setTimeout as pause } from 'node:timers/promises';
import { until } from '../../harness/deadlines.js';
import { aPod } from '../../harness/fixtures/a-workload.js';
import { TEST_IMAGE } from '../../harness/cluster/images.js';
import { type KubectlSession } from '../../harness/cluster/kubectl-session.js';
import { onCluster } from '../../harness/cluster/on-cluster.js';
import { runTroupe } from '../../harness/cluster/troupe-process.js';

const check = await onCluster({ runtime: 'docker' });

const image = TEST_IMAGE;
const idle = { image, command: ['sh', '-c', 'trap "exit 0" TERM; sleep 100000 & wait'] };
const answer = (port: number) => `nc -ll -p ${port} -e hostname`;
const serve = {
  image,
  command: ['sh', '-c', `${answer(8_080)} & ${answer(9_090)}`],
  container: { ports: [{ name: 'http', containerPort: 8_080 }] },
};

const aPolicy = (name: string, spec: object): object => ({
  apiVersion: 'networking.k8s.io/v1',
  kind: 'NetworkPolicy',
  metadata: { name },
  spec,
});

const ready = (k: KubectlSession) => k.ok('wait --for=condition=Ready pod --all --timeout=60s');
const addressOf = async (k: KubectlSession, pod: string): Promise<string> => (await k.get(`pod ${pod}`)).status.podIP;

const connectsWithin =
  (seconds: number) =>
  async (k: KubectlSession, pod: string, address: string, port = 8_080): Promise<boolean> =>
    (await k.run(['exec', pod, '--', 'sh', '-c', `nc -w ${seconds} ${address} ${port} </dev/null`])).stdout.trim() !==
    '';

/** For polling, and for connections that are expected to be dropped. */
const reaches = connectsWithin(1);
/** For a single attempt that must succeed. */
const connects = connectsWithin(30);

/** A policy takes effect shortly after it is written. */
const becomes = (isReached: boolean, ask: () => Promise<boolean>) => until(ask, (answered) => answered === isReached);

const web = { podSelector: { matchLabels: { app: 'web' } } };

check('a pod selected by a policy is reachable only by the allowed peers, on the listed ports', async (t, { k }) => {
  await k.apply(aPod('web', serve), aPod('friend', idle), aPod('other', idle));
  await ready(k);
  const address = await addressOf(k, 'web');
  await becomes(true, () => reaches(k, 'other', address));
  const from = [{ podSelector: { matchLabels: { app: 'friend' } } }];
  await k.apply(aPolicy('web', { ...web, ingress: [{ from, ports: [{ port: 'http' }] }] }));
  await becomes(false, () => reaches(k, 'other', address));
  t.true(await connects(k, 'friend', address));
  t.false(await reaches(k, 'friend', address, 9_090));
  await k.ok('label pod other app=friend --overwrite');
  await becomes(true, () => reaches(k, 'other', address));
  await k.ok('delete networkpolicy web');
  await becomes(true, () => reaches(k, 'friend', address, 9_090));
});

check(
  'a namespaceSelector follows namespace labels, also for traffic through a Service',
  async (t, { k, namespace, troupe }) => {
    const other = troupe.kubectl.in('default');
    const name = `guest-${namespace}`;
    const service = { selector: { app: 'web' }, ports: [{ port: 80, targetPort: 8_080 }] };
    await k.apply(aPod('web', serve), { apiVersion: 'v1', kind: 'Service', metadata: { name: 'web' }, spec: service });
    await other.apply(aPod(name, idle));
    await Promise.all([ready(k), other.ok(`wait --for=condition=Ready pod/${name} --timeout=60s`)]);
    const address: string = (await k.get('service web')).spec.clusterIP;
    await becomes(true, () => reaches(other, name, address, 80));
    const namespaceSelector = { matchLabels: { team: namespace } };
    await k.apply(aPolicy('web', { ...web, ingress: [{ from: [{ namespaceSelector }] }] }));
    await becomes(false, () => reaches(other, name, address, 80));
    await k.ok(`label namespace default team=${namespace}`);
    await becomes(true, () => reaches(other, name, address, 80));
    await k.ok('label namespace default team-');
    await becomes(false, () => reaches(other, name, address, 80));
    t.true(await connects(k, 'web', address, 80), 'a pod always reaches itself');
    await other.ok(`delete pod ${name} --wait=false`);
  },
);

check('denied egress is blocked at the pod, while DNS and probes still work', async (t, { k }) => {
  await k.apply(aPod('web', serve), aPod('client', idle));
  await ready(k);
  const address = await addressOf(k, 'web');
  await becomes(true, () => reaches(k, 'client', address));
  const client = { podSelector: { matchLabels: { app: 'client' } }, policyTypes: ['Egress'] };
  await k.apply(aPolicy('client', { ...client, egress: [{ to: [web], ports: [{ port: 9_090 }] }] }));
  await becomes(false, () => reaches(k, 'client', address));
  t.true(await connects(k, 'client', address, 9_090));
  t.regex(await k.ok('exec client -- nslookup kubernetes.default.svc.cluster.local'), /10\.96\.0\.1/);
  const probe = { tcpSocket: { port: 8_080 }, periodSeconds: 1 };
  await k.apply(
    aPolicy('nobody', { podSelector: {} }),
    aPod('probed', { ...serve, container: { readinessProbe: probe } }),
  );
  await k.ok('wait --for=condition=Ready pod/probed --timeout=60s');
});

check('a trace names the rule that admits one pod and not the other, matching real connections', async (t, place) => {
  const { k, namespace, troupe } = place;
  const spec = { selector: { app: 'web' }, ports: [{ port: 80, targetPort: 8_080 }] };
  const from = [{ podSelector: { matchLabels: { app: 'friend' } }, namespaceSelector: {} }];
  const httpd = { ...serve, command: ['sh', '-c', 'exec nc -ll -p 8080 -e hostname'] };
  await k.apply(aPod('web', httpd), aPod('friend', idle), aPod('other', idle));
  await k.apply(
    { apiVersion: 'v1', kind: 'Service', metadata: { name: 'web' }, spec },
    aPolicy('web', { ...web, ingress: [{ from, ports: [{ port: 'http' }] }] }),
  );
  await ready(k);
  const address: string = (await k.get('service web')).spec.clusterIP;
  await becomes(true, () => reaches(k, 'friend', address, 80));
  await becomes(false, () => reaches(k, 'other', address, 80));
  const trace = (pod: string) =>
    runTroupe(['network', 'trace', pod, 'web', '-n', namespace, '--kubeconfig', troupe.kubeconfig]);
  t.regex((await trace('friend')).stdout, /\/web ingress\[0\]: allows it .*\n.*\nThe connection succeeds\.\n$/);
  const failed = await t.throwsAsync<Error & { stdout: string }>(trace('other'), { code: 1 });
  t.regex(failed.stdout, /\/web ingress\[0\]: other does not match pods with app=friend in any namespace\n/);
  t.regex(failed.stdout, /The connection fails: no response\.\n$/);
});

check('an established connection is blocked by a new policy', async (t, { k }) => {
  // nc closes the connection when its input ends, so the listener's input stays open.
  const listen = { image, command: ['sh', '-c', 'sleep 100000 | nc -l -p 9000 > /tmp/heard'] };
  await k.apply(aPod('web', listen));
  await ready(k);
  const say = `(while true; do echo word; sleep 0.1; done) | nc ${await addressOf(k, 'web')} 9000`;
  await k.apply(aPod('talker', { image, command: ['sh', '-c', `while true; do ${say}; sleep 0.1; done`] }));
  const heard = async () => Number((await k.ok('exec web -- wc -c /tmp/heard')).split(' ')[0]);
  const first = await until(heard, (bytes) => bytes > 0);
  await until(heard, (bytes) => bytes > first);
  await k.apply(aPolicy('nobody', web));
  const isSilent = async () => {
    const before = await heard();
    await pause(1_000);
    return (await heard()) === before;
  };
  await becomes(true, isSilent);
  t.true(await isSilent());
  // The listener accepts only one connection. If data flows again, it was the policy that stopped it.
  const bytes = await heard();
  await k.ok('delete networkpolicy nobody');
  await until(heard, (now) => now > bytes);
});

check("a pod's policies are enforced before its first container starts", async (t, { k }) => {
  await k.apply(
    aPod('web', serve),
    aPolicy('closed', { podSelector: { matchLabels: { app: 'eager' } }, policyTypes: ['Egress'] }),
  );
  await ready(k);
  const ask = `for i in 1 2 3; do nc -w 1 ${await addressOf(k, 'web')} 8080 </dev/null 2>/dev/null; done; echo done`;
  const names = ['eager-1', 'eager-2', 'eager-3'];
  const eager = { image, command: ['sh', '-c', ask], pod: { restartPolicy: 'Never' } };
  await k.apply(...names.map((name) => ({ ...aPod(name, eager), metadata: { name, labels: { app: 'eager' } } })));
  for (const name of names) {
    await k.ok(`wait --for=jsonpath={.status.phase}=Succeeded pod/${name} --timeout=60s`);
    t.is(await k.ok(`logs ${name}`), 'done\n');
  }
});
