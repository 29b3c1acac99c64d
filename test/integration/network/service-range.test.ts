/** The Service CIDR when the default one cannot be used, on a real Docker Engine and a real kernel. */
import { readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { until } from '../../harness/deadlines.js';
import { aPod } from '../../harness/fixtures/a-workload.js';
import { requestApiFromPod } from '../../harness/cluster/request-api-from-pod.js';
import { ClusterProcesses, whyNoCluster } from '../../harness/cluster/cluster-processes.js';
import { TEST_IMAGE } from '../../harness/cluster/images.js';
import { type KubectlSession } from '../../harness/cluster/kubectl-session.js';
import { findSkipReason } from '../../harness/cluster/on-cluster.js';
import { type IsolatedMachine, onIsolatedMachine } from '../../harness/cluster/isolated-machine.js';
import { whyNoKernel } from '../../harness/service-model/kernel-node.js';
import { runTroupe } from '../../harness/cluster/troupe-process.js';

const why = whyNoKernel() ?? whyNoCluster() ?? (await findSkipReason({ runtime: 'docker' }));

const server = { image: TEST_IMAGE, command: ['sh', '-c', 'exec nc -ll -p 8080 -e hostname'] };

const aService = (spec: object = {}) => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name: 'web' },
  spec: { selector: { app: 'web' }, ports: [{ port: 80, targetPort: 8_080 }], ...spec },
});

const addNetwork = (machine: IsolatedMachine) => machine.ip('address add 10.96.0.77/24 dev outside');

/** `start` is the first three bytes of the Service CIDR. */
async function assertServed(t: ExecutionContext, k: KubectlSession, start: string): Promise<void> {
  await k.apply(aPod('web', server), aService());
  await k.ok('wait --for=condition=Ready pod/web --timeout=60s');
  const ask = () => k.run(['exec', 'web', '--', 'sh', '-c', 'nc -w 2 web.default 80 </dev/null']);
  t.is((await until(ask, ({ stdout }) => stdout !== '')).stdout, 'web\n');
  t.true((await k.ok('exec web -- env')).includes(`KUBERNETES_SERVICE_HOST=${start}.1\n`));
  t.true((await k.ok('exec web -- cat /etc/resolv.conf')).includes(`nameserver ${start}.10\n`));
  t.is((await k.get('service kube-dns -n kube-system')).spec.clusterIP, `${start}.10`);
}

onIsolatedMachine(
  'a new cluster picks a Service CIDR that overlaps no network of its machine, and keeps it',
  async (t, machine) => {
    await addNetwork(machine);
    const troupe = await machine.start();
    t.regex(troupe.output, /Using Service CIDR 10\.112\.0\.0\/12, .*\(10\.96\.0\.0\/24 at outside\)/);
    await machine.ip('address del 10.96.0.77/24 dev outside');
    await troupe.restartGateway();
    await assertServed(t, troupe.kubectl, '10.112.0');
    t.deepEqual((await troupe.kubectl.get('servicecidr kubernetes')).spec.cidrs, ['10.112.0.0/12']);
    const other = await machine.start();
    await troupe.stop();
    await runTroupe(['down', '--purge', '--data', troupe.dataDirectory], machine.owner);
    t.deepEqual(
      (await machine.ip('route show dev lo')).match(/^\S+/gm),
      ['10.96.0.0/12'],
      "the other cluster's route remains",
    );
    await other.stop();
    const again = ['up', '--data', other.dataDirectory, '--api', '127.0.0.1:0', '--service-cidr', '172.28.0.0/16'];
    const refused = { message: /cannot be changed: this cluster already uses 10\.96\.0\.0\/12/ };
    await t.throwsAsync(runTroupe(again, machine.owner), refused);
  },
);

onIsolatedMachine(
  'a cluster without a network setting reports its idle policies, and does not route a Service CIDR that overlaps a host network',
  async (t, machine) => {
    const older = await machine.start({ runtime: 'simulated' });
    await older.kubectl.apply(aService({ type: 'NodePort', ports: [{ port: 80, nodePort: 30_080 }] }));
    const metadata = { name: 'closed' };
    await older.kubectl.apply({ apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', metadata, spec: {} });
    await older.stop();
    const data = older.dataDirectory;
    rmSync(path.join(data, 'network.json'));
    await addNetwork(machine);
    const upgraded = await machine.start({ data });
    t.like(JSON.parse(readFileSync(path.join(data, 'network.json'), 'utf8')), { network: 'off' });
    t.regex(await upgraded.kubectl.ok('get --raw /troupe/v1/problems'), /NetworkPolicyNotEnforced.*--network on/);
    await upgraded.stop();
    const switchedOn = await machine.start({ data, flags: ['--network', 'on'] });
    t.regex(
      switchedOn.output,
      /Service routing is disabled: .*\(10\.96\.0\.0\/24 at outside\)\. Change the addresses of that network/,
    );
    t.is(await machine.ip('route show dev lo'), '');
    t.notRegex(await machine.ip('address show dev lo'), /10\.96\./);
  },
);

const title = 'gateways and nodes use the Service CIDR that the first host chose';

(why ? test.serial.skip : test.serial)(why ? `${title} (skipped: ${why})` : title, async (t) => {
  const hostFlags = ['--service-cidr', '198.19.0.0/20'];
  const cluster = await ClusterProcesses.start({ runtime: 'docker', hosts: 1, hostFlags });
  t.teardown(() => cluster.stop());
  await assertServed(t, cluster.kubectl, '198.19.0');
  const answer = await requestApiFromPod(cluster.kubectl, 'web', '/api/v1/namespaces/default/secrets', '198.19.0.1');
  t.is(answer, '403', 'the certificate is valid for this address');
});
