/**
 * The network of a three-machine cluster as pods see it over IPv4 and IPv6: other pods, Services, DNS and the API. Also
 * covers a network between the machines that drops pod traffic.
 */
import { spawn, spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import test from 'ava';
import { ipText, parseIpRange } from '../../../schemas/go/ip-address.js';
import { until } from '../../harness/deadlines.js';
import { aPod } from '../../harness/fixtures/a-workload.js';
import { whyNoCluster } from '../../harness/cluster/cluster-processes.js';
import { TEST_IMAGE } from '../../harness/cluster/images.js';
import { KubectlSession, RunningCommand } from '../../harness/cluster/kubectl-session.js';
import { findSkipReason } from '../../harness/cluster/on-cluster.js';

const program = fileURLToPath(new URL('../../../tools/lab/main.js', import.meta.url));
const why = process.getuid?.() === 0 ? ((await findSkipReason({ runtime: 'docker' })) ?? whyNoCluster()) : 'needs root';
const inLab = why ? test.skip : test.serial;
const skipped = why ? ` (skipped: ${why})` : '';
const startDeadlineMs = 180_000;
const SERVICES = '10.96.0.0/12,fd00:10:96::/112';

interface Pod {
  readonly metadata: { readonly name: string };
  readonly spec: { readonly nodeName: string };
  readonly status: { readonly podIPs: readonly { readonly ip: string }[] };
}

let lab: RunningCommand;
let k: KubectlSession;
let pods: readonly Pod[];

const labels = { app: 'web' };
const serve = 'mkdir /www; hostname > /www/index.html; exec httpd -f -p 8080 -h /www';
const readinessProbe = { tcpSocket: { port: 8_080 }, periodSeconds: 1 };
const web = {
  apiVersion: 'apps/v1',
  kind: 'DaemonSet',
  metadata: { name: 'web' },
  spec: {
    selector: { matchLabels: labels },
    template: {
      metadata: { labels },
      spec: { containers: [{ name: 'web', image: TEST_IMAGE, command: ['sh', '-c', serve], readinessProbe }] },
    },
  },
};
const service = {
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name: 'web' },
  spec: {
    type: 'NodePort',
    ipFamilyPolicy: 'RequireDualStack',
    selector: labels,
    ports: [{ port: 80, targetPort: 8_080, nodePort: 30_080 }],
  },
};

if (!why) {
  test.before(async () => {
    lab = new RunningCommand(
      spawn(process.execPath, [program, '3', '--image', TEST_IMAGE, '--service-cidr', SERVICES]),
    );
    const [, kubeconfig] = await lab.prints(/KUBECONFIG=(\S+)/, startDeadlineMs);
    k = new KubectlSession(kubeconfig!, 'default');
    await k.apply(web, service);
    await k.ok('rollout status daemonset/web --timeout=90s');
    pods = (await k.get('pods')).items;
    await until(
      async () => allWays().length,
      (routes) => routes === 4,
    );
  });
  test.after.always(() => lab?.stop());
}

/** Returns the name of the pod that responds at each URL, or '' if none does. */
const pages = async (from: Pod, urls: readonly string[]): Promise<readonly string[]> => {
  const ask = urls.map((url) => `echo "$(timeout 5 wget -qO- ${url})"`).join('; ');
  const { stdout } = await k.run(['exec', from.metadata.name, '--', 'sh', '-c', ask]);
  return stdout.trimEnd().split('\n');
};

const inUrl = (address: string) => (address.includes(':') ? `[${address}]` : address);
const names = () => pods.map(({ metadata }) => metadata.name);
const urlsOf = ({ status }: Pod) => status.podIPs.map(({ ip }) => `http://${inUrl(ip)}:8080/`);
/** The URLs of all pods, in both IP families. */
const allPods = () => pods.flatMap(urlsOf);
const eachTwice = () => names().flatMap((name) => [name, name]);
const rangesOfNodes = async (): Promise<readonly (readonly [string, string])[]> =>
  (await k.get('nodes')).items.map(({ spec }: { spec: { podCIDRs: readonly string[] } }) => spec.podCIDRs);

function unusedAddressIn(range: string): string {
  const { family, base } = parseIpRange(range)!;
  return ipText({ family, value: base + 200n });
}

/** Runs `ip` on the first machine and returns its output. */
function ipAtFirst(line: string): string {
  const [, machine] = /^ *machine-1 .*?(\d+)$/m.exec(lab.stderr)!;
  return spawnSync('nsenter', ['-n', '-t', machine!, 'ip', ...line.split(' ')], { encoding: 'utf8' }).stdout;
}

/** The interface over which the first machine routes to the pod CIDR of each other machine. */
function waysOfFirst(family: '-4' | '-6', bits: number): readonly string[] {
  const routes = ipAtFirst(`${family} route show proto 84`);
  return [...routes.matchAll(new RegExp(`^\\S+/${bits} via \\S+ dev (eth|vxlan)`, 'gm'))].map(([, device]) => device!);
}
const allWays = () => [...waysOfFirst('-4', 24), ...waysOfFirst('-6', 120)];

inLab(`each node has its own pod CIDRs, and pods on all nodes reach each other${skipped}`, async (t) => {
  const ranges = await rangesOfNodes();
  t.is(new Set(ranges.flat()).size, 6);
  for (const [range, range6] of ranges) {
    t.regex(range, /^10\.2(0[89]|1\d|2[0-3])\.\d+\.0\/24$/);
    t.regex(range6, /^fd[0-9a-f:]+\/120$/);
  }
  t.is(pods.length, 3);
  for (const pod of pods) t.deepEqual(await pages(pod, allPods()), eachTwice(), pod.spec.nodeName);
});

inLab(`a Service routes to pods of all machines, by its name and by each node's port${skipped}`, async (t) => {
  const ports = [1, 2, 3].flatMap((number) => [`10.250.0.${number}`, `[fd00:250::${number}]`]);
  const { clusterIPs } = (await k.get('service web')).spec;
  for (const pod of pods) {
    for (const host of ['web.default', ...clusterIPs.map(inUrl)]) {
      // Each connection picks a pod at random. 50 of them miss one of three in less than one run of 10^8.
      const seen = await pages(pod, Array(50).fill(`http://${host}/`));
      t.deepEqual([...new Set(seen)].sort(), names().sort(), `${pod.spec.nodeName} to ${host}`);
    }
    for (const name of await pages(
      pod,
      ports.map((host) => `http://${host}:30080/`),
    ))
      t.true(names().includes(name), name);
  }
});

inLab(`a pod with a hostPort is reachable from all nodes, at its pod IPs and its node's IPs${skipped}`, async (t) => {
  const container = { ports: [{ containerPort: 8_080, hostPort: 8_088 }], readinessProbe };
  await k.apply(
    aPod('door', { image: TEST_IMAGE, command: ['sh', '-c', serve], container, pod: { nodeName: 'machine-2' } }),
  );
  t.teardown(() => k.ok('delete pod door --grace-period=1'));
  await k.ok('wait --for=condition=Ready pod/door --timeout=60s');
  const door: Pod = await k.get('pod door');
  const urls = [...urlsOf(door), 'http://10.250.0.2:8088/', 'http://[fd00:250::2]:8088/'];
  for (const pod of [...pods, door]) t.deepEqual(await pages(pod, urls), Array(4).fill('door'), pod.metadata.name);
});

inLab(`connections to an unused pod IP are refused, from pods on all nodes${skipped}`, async (t) => {
  // The lab has a default route only for IPv4. Without one, the kernel itself would report that there is no route.
  ipAtFirst('-6 route add default dev eth0');
  t.teardown(() => void ipAtFirst('-6 route delete default dev eth0'));
  const ranges: readonly string[] = (await k.get('node machine-1')).spec.podCIDRs;
  for (const address of ranges.map(unusedAddressIn))
    for (const { metadata, spec } of pods) {
      const { stderr } = await k.run(['exec', metadata.name, '--', 'wget', '-qO-', `http://${inUrl(address)}/`]);
      t.regex(stderr, /Connection refused/, `${spec.nodeName} to ${address}`);
    }
});

inLab(`pods of all machines reach the API at kubernetes.default${skipped}`, async (t) => {
  for (const { metadata } of pods) {
    const { code, stderr } = await k.run(['exec', metadata.name, '--', 'nc', '-w', '5', 'kubernetes.default', '443']);
    t.deepEqual([code, stderr], [0, '']);
  }
});

inLab(`a VXLAN tunnel takes over if the network between machines drops pod traffic${skipped}`, async (t) => {
  const deadlineMs = 120_000;
  const [, network] = /nsenter -n -t (\d+) busybox/.exec(lab.stderr)!;
  await until(
    async () => allWays(),
    (ways) => ways.join() === 'eth,eth,eth,eth',
    deadlineMs,
  );
  const picked = (await rangesOfNodes()).map(([, range6]) => `ip6 saddr ${range6} drop; `).join('');
  const chain = `type filter hook forward priority 0; ip saddr 10.208.0.0/12 drop; ${picked}`;
  const rules = `table bridge picky { chain f { ${chain} }; }`;
  const { status, stderr } = spawnSync('nsenter', ['-n', '-t', network!, '/usr/sbin/nft', '-f', '-'], { input: rules });
  t.is(status, 0, String(stderr));
  await until(
    async () => allWays(),
    (ways) => !ways.includes('eth'),
    deadlineMs,
  );
  for (const pod of pods)
    await until(
      () => pages(pod, allPods()),
      (seen) => seen.join() === eachTwice().join(),
      deadlineMs,
    );
  t.deepEqual(allWays(), ['vxlan', 'vxlan', 'vxlan', 'vxlan']);
});
