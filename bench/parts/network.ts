/** What the service network of a node costs, on networks of its own: rules of 10,000 Services, the speed between pods, and DNS queries. */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { whyNoCluster } from '../../test/harness/cluster-processes.js';
import { whyNoKernel } from '../../test/harness/service-model/kernel-node.js';
import { distributionOf, median } from '../harness/distribution.js';
import { goProgram } from '../../test/harness/go-program.js';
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
  say('two pods');
  const speeds = await alone<Speeds>('two-pods.js');
  const noCluster = whyNoCluster();
  say(noCluster ?? 'nodes that follow Services');
  const followed = noCluster === undefined ? await alone<Followed>('following-nodes.js') : undefined;
  say('CoreDNS and kube-proxy from Go modules, which takes minutes the first time');
  const [coreDns, kubeProxy] = [
    goProgram('coredns', 'bench/network/coredns'),
    goProgram('kube-proxy', 'test/oracle/kubernetes/go', 'k8s.io/kubernetes/cmd/kube-proxy'),
  ];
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

/** In a network of its own, which ends with it. */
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
      name: '10,000 Services with 3 endpoints: until the rules apply',
      value: ms(loadMs),
      limit: `${ms(bareLoadMs)} nft alone`,
      ratio: loadMs / bareLoadMs,
    },
    {
      name: 'a change to one of them',
      value: ms(changes.p50),
      limit: `${ms(median(bareChangesMs))} a new nft`,
      ratio: changes.p50 / median(bareChangesMs),
      p50: ms(changes.p50),
      p99: ms(changes.p99),
    },
    { name: 'agent memory for them', value: `${Math.round(memoryMb)} MB` },
  ];
}

function delaysOf({ nodes, halfMs, allMs, realMs }: Followed): Figure[] {
  const figure = (where: string, delays: readonly number[]): Figure => {
    const { p50, p99 } = distributionOf([...delays]);
    return { name: `from a change until the rule applies on ${where}`, value: ms(p50), p50: ms(p50), p99: ms(p99) };
  };
  return [figure(`half of ${nodes} nodes`, halfMs), figure('all of them', allMs), figure('a real one', realMs)];
}

function speedsOf({ bare, beside, byService }: Speeds): Figure[] {
  const limit = `${Math.round(median(bare))} MB/s without rules`;
  const figure = (name: string, speeds: readonly number[]): Figure => ({
    name,
    value: `${Math.round(median(speeds))} MB/s`,
    limit,
    ratio: median(speeds.map((speed, i) => speed / bare[i]!)),
  });
  return [figure('from pod to pod', beside), figure('the same by a Service', byService)];
}

const othersOf = ({ loadMs, changesMs }: KubeProxyTimes): Figure[] => [
  { name: 'the same 10,000 Services with kube-proxy, from its start', value: ms(loadMs) },
  { name: 'a change to one of them with kube-proxy', value: ms(median(changesMs)) },
];

function namesOf({ own, coreDns }: DnsSpeeds): Figure[] {
  const rate = (some: readonly number[]) => `${Math.round(median(some))}/s`;
  const cost = (some: readonly number[]) => `${median(some).toFixed(1)} µs`;
  const beside = (some: readonly number[], others: readonly number[] | undefined, say: typeof rate) =>
    others && { limit: `${say(others)} CoreDNS`, ratio: median(some) / median(others) };
  return [
    {
      name: 'answers of DNS',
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
