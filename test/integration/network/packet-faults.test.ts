/** The rules of network faults in the kernel, between two network namespaces. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import type { ExecutionContext } from 'ava';
import { findSystemExecutable } from '../../../runtime/programs/find-executable.js';
import { LinuxInjector } from '../../../features/pod-faults/linux-injector.js';
import { applyInPod, faultRules, lookupRules, removalRules } from '../../../features/pod-faults/packet-rules.js';
import { runExecutable } from '../../../node-agent/network/executables.js';
import type { AgentView } from '../../../node-agent/node/agent-features.js';
import type { PodWorker } from '../../../node-agent/pod/pod-worker.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import { waitFor } from '../../harness/deadlines.js';
import { skipIf } from '../../harness/skip-if.js';

const canRun =
  process.getuid?.() === 0 &&
  ['nft', 'ip', 'tc', 'busybox'].every(findSystemExecutable) &&
  existsSync('/proc/net/if_inet6');
const test = skipIf(canRun ? undefined : 'needs root, nft, ip, tc, busybox and IPv6');
const LONG_MS = 600_000;
const PINGS = 100;

async function createNamespace(t: ExecutionContext) {
  const child = spawn('unshare', ['--net', 'sh', '-c', 'echo; exec cat']);
  t.teardown(() => void child.kill());
  await once(child.stdout, 'data');
  const run = (script: string) =>
    runExecutable('nsenter', ['-n', '-t', String(child.pid), 'sh', '-ec', `PATH=/usr/sbin:/sbin:$PATH; ${script}`]);
  const ping = async (address: string) =>
    Number(/(\d+) packets rec/.exec(await run(`busybox ping -q -c ${PINGS} -i 0.002 -W 1 ${address} || :`))![1]);
  return { pid: child.pid!, run, ping };
}

for (const [family, podIp, peerIp, suffix] of [
  ['IPv4', '192.0.2.1', '192.0.2.2', '/24'],
  ['IPv6', 'fd00::1', 'fd00::2', '/64 nodad'],
] as const)
  test(`faults drop ${family} packets, overlap, expire in the kernel, and reach no other namespace`, async (t) => {
    const [pod, peer] = [await createNamespace(t), await createNamespace(t)];
    const configure = (ip: string) => `ip address add ${ip}${suffix} dev eth0; ip link set eth0 up; ip link set lo up`;
    await pod.run(`ip link add eth0 type veth peer name eth0 netns ${peer.pid}; ${configure(podIp)}`);
    await peer.run(configure(peerIp));
    const isWhole = async () => (await peer.ping(podIp)) === PINGS;
    await waitFor(isWhole);
    const apply = (rules: string) => applyInPod(pod.pid, podIp, rules);
    const isolation = faultRules('a', { action: 'isolate', forMs: LONG_MS });
    await t.throwsAsync(applyInPod(peer.pid, podIp, isolation), { message: /not visible to the agent/ });

    await apply(isolation);
    await apply(faultRules('b', { action: 'drop-packets', rate: 0.3, forMs: LONG_MS }));
    t.is(await peer.ping(podIp), 0);
    t.true((await pod.ping('127.0.0.1')) > 0);
    await t.throwsAsync(pod.run(`busybox ping -c 1 ${peerIp}`), { message: /not permitted/ });
    await apply(removalRules('a'));
    const replies = await peer.ping(podIp);
    t.true(replies > 40 && replies < 95, `${replies} replies`);
    await apply(lookupRules('b'));
    await apply(removalRules('b'));
    await t.throwsAsync(apply(lookupRules('b')));
    await t.throwsAsync(apply(removalRules('b')));

    await apply(faultRules('c', { action: 'isolate', forMs: 1_000 }));
    await waitFor(isWhole);
  });

test('a latency holds packets until the kernel expires its rule, or is refused if the kernel lacks netem', async (t) => {
  const [pod, peer, podIp] = [await createNamespace(t), await createNamespace(t), '192.0.2.1'];
  const configure = (ip: string) => `ip address add ${ip}/24 dev eth0; ip link set eth0 up`;
  await pod.run(`ip link add eth0 type veth peer name eth0 netns ${peer.pid}; ${configure(podIp)}`);
  await peer.run(configure('192.0.2.2'));
  const agent = { clock: new SystemClock(), runtime: { networkNamespace: async () => pod.pid } };
  const worker = { pod: { spec: {} }, sandbox: { id: 'pod', ips: [podIp], running: true } } as unknown as PodWorker;
  const injector = new LinuxInjector(agent as unknown as AgentView, '', undefined);
  // The delay outlasts the pings, so that the test need not measure a time.
  const delay = (id: string, forMs: number) =>
    injector.inject(worker, id, { action: 'latency', delayMs: 240_000, forMs });
  const isWhole = async () => (await peer.ping(podIp)) === PINGS;
  const hasNetem = await peer.run('tc qdisc add dev lo root netem').then(
    () => true,
    () => false,
  );
  t.true(hasNetem || process.env['TROUPE_TEST_NETEM'] === undefined);
  if (hasNetem) {
    await delay('abandoned', 1_000);
    await waitFor(isWhole);
    const injection = await delay('a', LONG_MS);
    t.is(await peer.ping(podIp), 0);
    t.regex(await pod.run('tc -s qdisc show dev eth0'), /qdisc netem .*\n.*dropped 0,.*\n +backlog \S+ [1-9]\d*p/);
    t.deepEqual(await injection.end(), {});
  } else {
    await t.throwsAsync(delay('a', LONG_MS), { message: /kernel lacks netem/ });
    await applyInPod(pod.pid, podIp, faultRules('a', { action: 'latency', forMs: LONG_MS }));
  }
  t.notRegex(await pod.run('tc qdisc show dev eth0'), /prio|netem/);
  await pod.run('tc qdisc add dev eth0 root pfifo');
  await t.throwsAsync(delay('b', LONG_MS), { message: /queueing discipline of its own/ });
  await waitFor(isWhole);
});
