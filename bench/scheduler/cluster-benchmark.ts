/**
 * Compares scheduling the same pods with one host and with two. Each run uses a new cluster that has the machine to
 * itself and holds the same number of pods. The runs alternate, so that a slow period on the machine does not always
 * affect the same setup.
 */
import { whyNoCluster } from '../../test/harness/cluster/cluster-processes.js';
import { median } from '../harness/distribution.js';
import { type Figure, perSecond } from '../harness/report.js';
import { ClusterSetting, NODES, type Round } from './cluster-setting.js';
import type { BenchOptions } from './options.js';

/** A host is 20% slower until JIT compilation is done, and with two hosts each sees only half of the pods. */
const WARM_ROUNDS = 4;

export async function clusterBenchmark(options: BenchOptions, say: (text: string) => void): Promise<readonly Figure[]> {
  const why = whyNoCluster();
  if (why !== undefined) {
    say(why);
    return [];
  }
  const pods = options.isQuick ? 200 : 1_500;
  const rounds = options.isQuick ? 1 : Math.ceil(Math.max(5, options.rounds) / 2);
  const results: Record<1 | 2, Round[]> = { 1: [], 2: [] };
  for (const hosts of options.isQuick ? ([1, 2] as const) : ([1, 2, 2, 1] as const))
    for await (const round of roundsOf(hosts, rounds, pods)) {
      results[hosts].push(round);
      say(`${hosts === 1 ? 'one host' : 'two hosts'}, round ${results[hosts].length}: ${told(round)}`);
    }
  return figuresOf(results[1], results[2]);
}

async function* roundsOf(hosts: number, rounds: number, pods: number): AsyncIterable<Round> {
  const setting = await ClusterSetting.start(hosts);
  try {
    await setting.round('warm', WARM_ROUNDS * pods);
    for (let round = 1; round <= rounds; round++) yield await setting.round(`pods-${round}`, pods);
  } finally {
    await setting.stop();
  }
}

function told({ perSecond: rate, messages, cpuMs }: Round): string {
  const cpu = Object.entries(cpuMs).map(([part, ms]) => `${part} ${ms.toFixed(2)}`);
  return `${perSecond(rate, 'pods')}, ${messages.toFixed(1)} messages per pod, ms of CPU per pod: ${cpu.join(', ')}`;
}

function figuresOf(one: readonly Round[], two: readonly Round[]): Figure[] {
  const rate = (rounds: readonly Round[]) => median(rounds.map((round) => round.perSecond));
  const messages = (rounds: readonly Round[]) => median(rounds.map((round) => round.messages)).toFixed(1);
  const cpu = (rounds: readonly Round[], of: (cpuMs: Round['cpuMs']) => number) =>
    `${median(rounds.map(({ cpuMs }) => of(cpuMs))).toFixed(2)} ms`;
  const hosts = ({ hosts: ms }: Round['cpuMs']) => ms;
  const all = (cpuMs: Round['cpuMs']) => Object.values(cpuMs).reduce((sum, ms) => sum + ms, 0);
  return [
    {
      name: `Pods scheduled by two hosts, ${NODES} nodes`,
      value: perSecond(rate(two), 'pods'),
      limit: `${perSecond(rate(one), 'pods')} (one host)`,
      ratio: rate(two) / rate(one),
      note: 'target: at least 0.80',
    },
    { name: 'NATS messages per pod, two hosts', value: messages(two), limit: `${messages(one)} (one host)` },
    { name: 'Host CPU time per pod, two hosts', value: cpu(two, hosts), limit: `${cpu(one, hosts)} (one host)` },
    {
      name: 'CPU time per pod including gateway, agent, NATS and Redis, two hosts',
      value: cpu(two, all),
      limit: `${cpu(one, all)} (one host)`,
    },
  ];
}
