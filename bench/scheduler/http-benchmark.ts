/** SchedulingBasic with one HTTP request per pod: maximum throughput, and binding latency at 1,000 pods per second. */
import { setTimeout as pause } from 'node:timers/promises';
import { distributionOf, median } from '../harness/distribution.js';
import { cpuMs } from '../harness/process-facts.js';
import { Subprocess } from '../harness/subprocess.js';
import { type Figure, ms, perSecond } from '../harness/report.js';
import type { Target } from '../harness/target.js';
import type { PodResult, PodRun } from '../load/pod-load.js';
import type { HttpServerCommand } from './http-server.js';
import { type BenchOptions, subprocessFlags } from './options.js';
import { podOf } from './templates.js';

const NODES = 5_000;
const NAMESPACE = 'sched-1';
const IN_FLIGHT = 128;
const OFFERED_PER_SECOND = 1_000;

interface Round {
  readonly perSecond: number;
  readonly latenciesMs: number[];
  readonly cpuMicros: number;
}

/** Pause after a run at full speed, while its events are still being written. */
const SETTLE_MS = 4_000;

export async function httpBenchmark(options: BenchOptions, say: (text: string) => void): Promise<readonly Figure[]> {
  const count = options.isQuick ? 500 : 5_000;
  const [full, offered]: [Round[], Round[]] = [[], []];
  for (let round = 1; round <= options.rounds; round++) {
    const [fast, paced] = await onNewServer(count);
    full.push(fast);
    offered.push(paced);
    const { p99 } = distributionOf([...paced.latenciesMs]);
    say(`round ${round}: ${perSecond(fast.perSecond, 'pods')}, at ${OFFERED_PER_SECOND}/s p99 ${ms(p99)}`);
  }
  return [
    figureOf(`SchedulingBasic over HTTP/2, ${IN_FLIGHT} in flight, 5,000 nodes`, full, 'aim 1,200'),
    figureOf(
      `SchedulingBasic over HTTP/2, ${OFFERED_PER_SECOND} pods/s offered, 5,000 nodes`,
      offered,
      'target: p99 under 250 ms',
    ),
  ];
}

/** Warms up a new server, then measures at full speed and at the offered rate. */
async function onNewServer(count: number): Promise<[Round, Round]> {
  const server = Subprocess.start('scheduler/http-server', subprocessFlags());
  const load = Subprocess.start('load/pod-load');
  try {
    const target = await server.ask<Target>({ kind: 'start', nodes: NODES } satisfies HttpServerCommand);
    await roundOf(server, load, target, { inFlight: IN_FLIGHT }, count, 0);
    const fast = await roundOf(server, load, target, { inFlight: IN_FLIGHT }, count, count);
    await pause(SETTLE_MS);
    const paced = await roundOf(server, load, target, { perSecond: OFFERED_PER_SECOND }, count, 2 * count);
    await server.end();
    return [fast, paced];
  } finally {
    await Promise.all([server.stop(), load.stop()]);
  }
}

async function roundOf(
  server: Subprocess,
  load: Subprocess,
  target: Target,
  pace: PodRun['pace'],
  count: number,
  before: number,
): Promise<Round> {
  const prefix = `pod-${before}`;
  const template = JSON.stringify(podOf('default', NAMESPACE, 'NAME'));
  const cpuBefore = cpuMs(server.pid);
  const waiting = server.ask<Map<string, number>>({
    kind: 'bound',
    namespace: NAMESPACE,
    count: before + count,
  } satisfies HttpServerCommand);
  const { sentAtMs, failed } = await load.ask<PodResult>({
    target,
    namespace: NAMESPACE,
    prefix,
    count,
    template,
    pace,
  } satisfies PodRun);
  if (failed > 0) throw new Error(`${failed} creates were rejected`);
  const boundAtMs = await waiting;
  const cpu = cpuMs(server.pid) - cpuBefore;
  const ends = Array.from(sentAtMs, (_, i) => boundAtMs.get(`${prefix}-${i}`)!);
  const tookMs = ends.reduce((last, at) => Math.max(last, at), 0) - sentAtMs[0]!;
  return {
    perSecond: (count / tookMs) * 1_000,
    latenciesMs: ends.map((at, i) => at - sentAtMs[i]!),
    cpuMicros: (cpu * 1_000) / count,
  };
}

function figureOf(name: string, rounds: readonly Round[], aim: string): Figure {
  const each = rounds.map(({ latenciesMs }) => distributionOf(latenciesMs));
  const cpu = Math.round(median(rounds.map(({ cpuMicros }) => cpuMicros)));
  return {
    name,
    value: perSecond(median(rounds.map((round) => round.perSecond)), 'pods'),
    p50: ms(median(each.map(({ p50 }) => p50))),
    p99: ms(median(each.map(({ p99 }) => p99))),
    note: `${cpu} µs of CPU per pod, ${aim}`,
  };
}
