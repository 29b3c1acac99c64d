/**
 * Measures throughput between two pods on one node, each in its own network namespace, over plain routes and through a
 * Service. Run it under `unshare --net`. Prints one line of JSON (`Speeds`).
 */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { runExecutable } from '../../node-agent/network/executables.js';
import { NftServiceRules } from '../../node-agent/network/services/nft-service-rules.js';
import { SystemClock } from '../../runtime/process/clock.js';
import { silentLogger } from '../../runtime/process/logger.js';

/** Throughput in MB/s, one value per round. */
export interface Speeds {
  readonly bare: readonly number[];
  readonly beside: readonly number[];
  readonly byService: readonly number[];
}

const ROUNDS = Number(process.env['BENCH_ROUNDS'] ?? 5);
const ROUND_MS = 1_000;
const PORT = 8_080;
const SERVICE = '10.96.0.5';
const pods = ['10.200.0.2', '10.200.0.3'] as const;
const stream = fileURLToPath(new URL('stream.js', import.meta.url));

const inPod = ({ pid }: ChildProcess, ...line: readonly string[]) => [`--net=/proc/${pid}/ns/net`, ...line];

async function aPod(address: string, i: number): Promise<ChildProcess> {
  const pod = spawn('unshare', ['--net', 'sh', '-c', 'echo; exec sleep 600'], { stdio: ['ignore', 'pipe', 'inherit'] });
  await once(pod.stdout, 'data');
  const outside = [
    `link add name pod${i} type veth peer name eth0 netns ${pod.pid}`,
    `link set pod${i} up`,
    `addr add 169.254.1.1/32 dev pod${i} scope link`,
    `route add ${address}/32 dev pod${i}`,
  ];
  execFileSync('ip', ['-batch', '-'], { input: `${outside.join('\n')}\n` });
  const inside = [
    'link set lo up',
    `addr add ${address}/32 dev eth0`,
    'link set eth0 up',
    'route add 169.254.1.1 dev eth0 scope link',
    'route add default via 169.254.1.1 dev eth0',
  ];
  execFileSync('nsenter', inPod(pod, 'ip', '-batch', '-'), { input: `${inside.join('\n')}\n` });
  return pod;
}

execFileSync('ip', ['link', 'set', 'lo', 'up']);
writeFileSync('/proc/sys/net/ipv4/ip_forward', '1');
const [client, server] = [await aPod(pods[0], 0), await aPod(pods[1], 1)];
const taking = spawn('nsenter', inPod(server, process.execPath, stream, 'take', String(PORT)));
await once(taking.stdout, 'data');
const sendTo = (host: string, port: number): number =>
  Number(
    execFileSync('nsenter', inPod(client, process.execPath, stream, 'send', host, String(port), String(ROUND_MS))),
  );

execFileSync('ip', ['route', 'add', '10.96.0.0/12', 'dev', 'lo']);
const place = { pods: '10.200.0.0/22', podAddresses: [...pods], services: '10.96.0.0/12', gateway: '10.200.0.1' };
const rules = new NftServiceRules(
  { ...place, table: 'troupe-bench', driver: 'nftables' },
  new SystemClock(),
  silentLogger,
);
const speeds = { bare: [] as number[], beside: [] as number[], byService: [] as number[] };
for (let round = 0; round < ROUNDS; round++) {
  speeds.bare.push(sendTo(pods[1], PORT));
  const ends = [{ address: pods[1], port: PORT }];
  await rules.load([{ kind: 'clusterIP', address: SERVICE, protocol: 'TCP', port: 80, ends, whenEmpty: 'refuse' }]);
  speeds.beside.push(sendTo(pods[1], PORT));
  speeds.byService.push(sendTo(SERVICE, 80));
  await runExecutable('nft', ['delete', 'table', 'inet', 'troupe-bench']);
}
for (const process of [taking, client, server]) process.kill('SIGKILL');
process.stdout.write(`${JSON.stringify(speeds satisfies Speeds)}\n`);
process.exit();
