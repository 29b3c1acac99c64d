/**
 * Measures creates over HTTP/2 with TLS, 64 in flight. The baselines are a server that only reads the requests, and
 * LMDB alone. Each round measures all three.
 */
import type { LmdbResult, LmdbRun } from '../bare/lmdb-commits.js';
import { distributionOf, median } from '../harness/distribution.js';
import { cpuMs } from '../harness/process-facts.js';
import { Subprocess } from '../harness/subprocess.js';
import { type Figure, ms, perSecond } from '../harness/report.js';
import type { Target } from '../harness/target.js';
import { TroupeServer } from '../harness/troupe-server.js';
import { type BodyKind, CONFIG_MAP_BYTES, POD_BYTES } from '../load/bodies.js';
import type { CreateResult, CreateRun } from '../load/create-load.js';

const rounds = Number(process.env['BENCH_ROUNDS'] ?? 3);
const inFlight = 64;
/** The server's code is fully optimized after a few thousand requests, and real servers run longer than that. */
const warmUpCounts = [10_000, 1_000];
const measuredMs = 4_000;

interface Side {
  readonly rates: number[];
  readonly latenciesMs: number[];
  readonly cpuMicros: number[];
}

const side = (): Side => ({ rates: [], latenciesMs: [], cpuMicros: [] });

export async function api(say: (text: string) => void): Promise<readonly Figure[]> {
  const troupe = await TroupeServer.start();
  const reader = Subprocess.start('bare/reading-server');
  const load = Subprocess.start('load/create-load');
  const lmdb = Subprocess.start('bare/lmdb-commits');
  try {
    const bareTarget = await reader.ask<Target>({});
    const figures: Figure[] = [];
    for (const kind of ['configmap', 'pod'] as const) {
      const [bare, ours, disk] = [side(), side(), side()];
      for (let round = 0; round < rounds; round++) {
        const warmUpCount = warmUpCounts[Math.min(round, 1)]!;
        await create(load, bareTarget, reader.pid, kind, warmUpCount, bare);
        await create(load, troupe.target, troupe.pid, kind, warmUpCount, ours);
        const run: LmdbRun = { bodyBytes: kind === 'pod' ? POD_BYTES : CONFIG_MAP_BYTES, inFlight, measuredMs };
        const { perSecond: rate, latenciesMs } = await lmdb.ask<LmdbResult>(run);
        disk.rates.push(rate);
        for (const latency of latenciesMs) disk.latenciesMs.push(latency);
        say(
          `${kind} round ${round + 1}: baseline server ${Math.round(bare.rates.at(-1)!)}/s ${Math.round(bare.cpuMicros.at(-1)!)} µs CPU, Troupe ${Math.round(ours.rates.at(-1)!)}/s ${Math.round(ours.cpuMicros.at(-1)!)} µs CPU, LMDB ${Math.round(rate)}/s`,
        );
      }
      figures.push(...figuresOf(kind, bare, ours, disk));
    }
    return figures;
  } finally {
    await Promise.all([load.stop(), reader.stop(), lmdb.stop(), troupe.stop()]);
  }
}

async function create(
  load: Subprocess,
  target: Target,
  pid: number,
  kind: BodyKind,
  warmUpCount: number,
  into: Side,
): Promise<void> {
  const before = cpuMs(pid);
  const run: CreateRun = { target, kind, inFlight, warmUpCount, measuredMs };
  const result = await load.ask<CreateResult>(run);
  if (result.failed > 0) throw new Error(`${result.failed} creates of ${kind}s were rejected`);
  into.rates.push(result.perSecond);
  into.cpuMicros.push(((cpuMs(pid) - before) * 1000) / result.all);
  for (const latency of result.latenciesMs) into.latenciesMs.push(latency);
}

function figuresOf(kind: BodyKind, bare: Side, ours: Side, disk: Side): Figure[] {
  const name = kind === 'pod' ? 'Creates of a 3.5 kB Pod, strict validation' : 'Creates of a 2 kB ConfigMap';
  const rate = median(ours.rates);
  const spread = distributionOf(ours.latenciesMs);
  const cpu = `CPU per create ${Math.round(median(ours.cpuMicros))} µs, baseline ${Math.round(median(bare.cpuMicros))} µs`;
  return [
    {
      name: `${name}, ${inFlight} in flight`,
      value: perSecond(rate),
      limit: `${perSecond(median(bare.rates))} (HTTP/2 server that discards requests)`,
      ratio: median(ours.rates.map((value, i) => value / bare.rates[i]!)),
      p50: ms(spread.p50),
      p99: ms(spread.p99),
      note: cpu,
    },
    {
      name: `${name}, compared with the store alone`,
      value: perSecond(rate),
      limit: `${perSecond(median(disk.rates))} (LMDB commits)`,
      ratio: median(ours.rates.map((value, i) => value / disk.rates[i]!)),
    },
  ];
}
