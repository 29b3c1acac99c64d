/**
 * Measures a node's Service networking in separate network namespaces: rules for 10,000 Services, throughput between
 * pods, and DNS queries.
 */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { whyNoCluster } from '../../test/harness/cluster/cluster-processes.js';
import { buildGoProgram } from '../../test/harness/programs/build-go-program.js';
import { hasGo } from '../../test/harness/programs/go-modules.js';
import { buildKubeProxy } from '../../test/harness/programs/kubernetes/programs.js';
import { whyNoKernel } from '../../test/harness/service-model/kernel-node.js';
import { distributionOf, median } from '../harness/distribution.js';
import { type Figure, ms } from '../harness/report.js';
import type { KubeProxyTimes } from '../network/beside-kube-proxy.js';
import type { DnsSpeeds } from '../network/dns-speed.js';
import type { Followed } from '../network/following-nodes.js';
import type { ManyServices } from '../network/many-services.js';
import type { Speeds } from '../network/two-pods.js';

export async function network(say: (text: string) => void): Promise<readonly Figure[]> {
  const why = whyNoKernel();
  if (why) return [{ name: 'Service networking', value: 'skipped', note: why }];
  say('10,000 Services');
  const many = await alone<ManyServices>('many-services.js');
  say('throughput between two pods');
  const speeds = await alone<Speeds>('two-pods.js');
  const noCluster = whyNoCluster();
  say(noCluster ?? 'propagation of Service changes to nodes');
  const followed = noCluster === undefined ? await alone<Followed>('following-nodes.js') : undefined;
  say('building CoreDNS and kube-proxy from Go modules, which takes minutes the first time');
  const coreDns = hasGo() ? await buildGoProgram({ name: 'coredns', from: 'bench/network/coredns' }) : undefined;
  const kubeProxy = hasGo() ? await buildKubeProxy() : undefined;
  say('DNS');
  const names = await alone<DnsSpeeds>('dns-speed.js', coreDns);
  if (kubeProxy !== undefined) say('kube-proxy');
  const others =
    kubeProxy === undefined ? [] : othersOf(await alone<KubeProxyTimes>('beside-kube-proxy.js', kubeProxy));
  return [
    ...figuresOf(many),
    ...others,
    ...(followed ? delaysOf(followed) : []),
    ...speedsOf(speeds),
    ...namesOf(names),
  ];
}

/** Runs a script in its own network namespace, which is removed when the script exits. */
async function alone<T>(program: string, ...more: readonly (string | undefined)[]): Promise<T> {
  const file = fileURLToPath(new URL(`../network/${program}`, import.meta.url));
  const flags = [...process.execArgv, '--expose-gc'];
  const { stdout } = await promisify(execFile)('unshare', [
    '--net',
    process.execPath,
    ...flags,
    file,
    ...more.filter((one) => one !== undefined),
  ]);
  return JSON.parse(stdout) as T;
}

function figuresOf({ loadMs, bareLoadMs, changesMs, bareChangesMs, memoryMb }: ManyServices): Figure[] {
  const changes = distributionOf([...changesMs]);
  return [
    {
      name: 'Time to load the rules of 10,000 Services with 3 endpoints each',
      value: ms(loadMs),
      limit: `${ms(bareLoadMs)} (nft alone)`,
      ratio: loadMs / bareLoadMs,
    },
    {
      name: 'Time to change one of 10,000 Services',
      value: ms(changes.p50),
      limit: `${ms(median(bareChangesMs))} (a new nft process)`,
      ratio: changes.p50 / median(bareChangesMs),
      p50: ms(changes.p50),
      p99: ms(changes.p99),
    },
    { name: 'Agent memory for 10,000 Services', value: `${Math.round(memoryMb)} MB` },
  ];
}

function delaysOf({ nodes, halfMs, allMs, realMs }: Followed): Figure[] {
  const figure = (where: string, delays: readonly number[]): Figure => {
    const { p50, p99 } = distributionOf([...delays]);
    return { name: `Time until a Service change applies on ${where}`, value: ms(p50), p50: ms(p50), p99: ms(p99) };
  };
  return [
    figure(`half of ${nodes} simulated nodes`, halfMs),
    figure(`all ${nodes} simulated nodes`, allMs),
    figure('a real node', realMs),
  ];
}

function speedsOf({ bare, beside, byService }: Speeds): Figure[] {
  const limit = `${Math.round(median(bare))} MB/s (no rules)`;
  const figure = (name: string, speeds: readonly number[]): Figure => ({
    name,
    value: `${Math.round(median(speeds))} MB/s`,
    limit,
    ratio: median(speeds.map((speed, i) => speed / bare[i]!)),
  });
  return [figure('Throughput from pod to pod', beside), figure('Throughput through a Service', byService)];
}

const othersOf = ({ loadMs, changesMs }: KubeProxyTimes): Figure[] => [
  { name: 'kube-proxy: time from its start until 10,000 Services are loaded', value: ms(loadMs) },
  { name: 'kube-proxy: time to change one of 10,000 Services', value: ms(median(changesMs)) },
];

function namesOf({ own, coreDns }: DnsSpeeds): Figure[] {
  const rate = (some: readonly number[]) => `${Math.round(median(some))}/s`;
  const cost = (some: readonly number[]) => `${median(some).toFixed(1)} µs`;
  const beside = (some: readonly number[], others: readonly number[] | undefined, say: typeof rate) =>
    others && { limit: `${say(others)} (CoreDNS)`, ratio: median(some) / median(others) };
  return [
    {
      name: 'DNS queries',
      value: rate(own.perSecond),
      ...beside(own.perSecond, coreDns?.perSecond, rate),
    },
    {
      name: 'CPU time per DNS query',
      value: cost(own.microseconds),
      ...beside(own.microseconds, coreDns?.microseconds, cost),
    },
  ];
}
