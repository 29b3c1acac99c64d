/**
 * `npm run check -- dial-out` starts a lab of three machines, two of which can only open outbound connections: first
 * behind firewalls that drop inbound connections, then also without a route to each other. Pods on all machines must
 * reach each other.
 */
import { spawnSync } from 'node:child_process';
import Docker from 'dockerode';
import type { Lab } from '../../../../tools/lab/lab.js';
import { Progress } from '../../../../server/process/progress.js';
import { until } from '../../../harness/deadlines.js';
import { checkInLab } from '../../../harness/lab/check-in-lab.js';
import { ensureTestImage, TEST_IMAGE } from '../../../harness/cluster/images.js';
import { KubectlSession } from '../../../harness/cluster/kubectl-session.js';
import { ensureWireguard } from '../../../harness/programs/wireguard-programs.js';

/** On the PATH that npm sets, `nft` is an unrelated tool. */
const NFT = '/usr/sbin/nft';
const DEADLINE_MS = 120_000;
const labels = { app: 'web' };
const serve = 'mkdir /www; hostname > /www/index.html; exec httpd -f -p 8080 -h /www';
const web = {
  apiVersion: 'apps/v1',
  kind: 'DaemonSet',
  metadata: { name: 'web' },
  spec: {
    selector: { matchLabels: labels },
    template: {
      metadata: { labels },
      spec: { containers: [{ name: 'web', image: TEST_IMAGE, command: ['sh', '-c', serve] }] },
    },
  },
};
const begun = 'iifname "eth0" ct state new counter drop;';
const firewall = `table inet edge {
  chain in { type filter hook input priority -10; ${begun} }
  chain through { type filter hook forward priority -10; ${begun} }
}`;
/** Bridge ports are named after their machines. */
const wall = `table bridge wall {
  chain f {
    type filter hook forward priority 0
    iifname "machine-2" oifname "machine-3" drop
    iifname "machine-3" oifname "machine-2" drop
  }
}`;

await ensureWireguard(new Progress());

async function behindFirewalls(lab: Lab, progress: Progress): Promise<boolean> {
  const k = new KubectlSession(lab.kubeconfig, 'default');
  await Promise.all(lab.machines.map(({ docker }) => ensureTestImage(new Docker(docker))));
  await k.ok('label node machine-1 node-role.kubernetes.io/control-plane=');
  await k.apply(web);
  await k.ok('rollout status daemonset/web --timeout=90s');
  const all = async () => {
    const { items } = await k.get('pods');
    const addresses = items.map(({ status }: { status: { podIP: string } }) => `http://${status.podIP}:8080/`);
    const ask = addresses.map((url: string) => `timeout 2 wget -qO- ${url} || echo nobody`).join('; ');
    const answers = items.map(async ({ metadata }: { metadata: { name: string } }) => {
      const { stdout } = await k.run(['exec', metadata.name, '--', 'sh', '-c', ask]);
      return stdout.trim().split('\n');
    });
    return (await Promise.all(answers)) as string[][];
  };
  const complete = (seen: string[][]) =>
    seen.length === 3 && seen.every((one) => new Set([...one, 'nobody']).size === 4);
  const reach = async (what: string, way: string) => {
    const start = Date.now();
    await until(all, complete, DEADLINE_MS);
    const ways = lab.machines.map(({ pid }) => waysOf(run(pid!, ['ip', 'route', 'show', 'proto', '84'])));
    const hasPassed = ways.every((seen) => seen === way);
    const seconds = Math.round((Date.now() - start) / 1_000);
    progress.print(
      `${hasPassed ? '✓' : '✗'} ${what}: pods reach each other after ${seconds} s, via ${ways.join(' | ')}`,
    );
    return hasPassed;
  };
  const isPlain = await reach('on one network', 'eth eth');
  for (const { pid } of lab.machines.slice(1)) run(pid!, [NFT, '-f', '-'], firewall);
  const isSealed = await reach('two machines drop inbound connections', 'wg wg');
  run(String(lab.network.pid), [NFT, '-f', '-'], wall);
  return (await reach('these two cannot reach each other', 'wg wg')) && isPlain && isSealed;
}

/** Returns the interface type of the route to each other node's pods. */
const waysOf = (routes: string): string =>
  [...routes.matchAll(/^\S+\/24 .*?dev ([a-z]+)/gm)].map(([, device]) => device).join(' ');

/** Runs a command in a machine's namespaces. */
function run(pid: string, words: readonly string[], input = ''): string {
  const { status, stdout, stderr } = spawnSync('nsenter', ['-a', '-t', pid, ...words], { input, encoding: 'utf8' });
  if (status !== 0) throw new Error(`${words.join(' ')}: ${stderr}`);
  return stdout;
}

await checkInLab(3, behindFirewalls);
