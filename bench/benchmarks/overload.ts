/**
 * Measures a host and a gateway under five times the creates that they can serve. Both have a CPU quota, so that the
 * load generator can outrun them on the same machine. It fails if the host loses its lease, if useful throughput falls
 * below 70% of the peak, if a Lease update or a delete fails, or if recovery takes more than 10 s.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { ClusterProcesses, whyNoCluster } from '../../test/harness/cluster/cluster-processes.js';
import { CpuQuota } from '../../test/harness/cluster/cpu-quota.js';
import { distributionOf } from '../harness/distribution.js';
import { targetOf } from '../harness/kubeconfig.js';
import { countLostLeases } from '../harness/lost-leases.js';
import { cpuMs, memoryOf } from '../harness/process-facts.js';
import { type Figure, ms, perSecond, tableOf } from '../harness/report.js';
import { Subprocess } from '../harness/subprocess.js';
import type { Target } from '../harness/target.js';
import { pathOf } from '../load/bodies.js';
import type { CreateResult, CreateRun } from '../load/create-load.js';
import { H2Connection } from '../load/h2-connection.js';
import type { OpenRun, OpenSecond } from '../load/open-load.js';
import { answerOf, post, put, remove } from '../load/request.js';

const overloadSeconds = Number(process.env['BENCH_SECONDS'] ?? 300);
const [hostCores = 0.1, gatewayCores = 0.5] = process.env['BENCH_CORES']?.split(',').map(Number) ?? [];
const FACTOR = 5;
const USEFUL_SHARE_MIN = 0.7;
const USEFUL_SHARE_MAX = 1.5;
const RECOVERY_MAX_SECONDS = 10;
/** After the overload, half of the peak is offered for this long. */
const CALM_SECONDS = 15;
/** A create is useful if it succeeds within this time. A cluster has recovered when all do within the second one. */
const USEFUL_MS = 5_000;
const RECOVERED_MS = 1_000;
/** A host sheds nothing at this concurrency. */
const PEAK_RUN = { kind: 'configmap', inFlight: 128, warmUpCount: 0, measuredMs: 15_000 } as const;
const WARM_UP_MS = 30_000;
const LEASES = '/apis/coordination.k8s.io/v1/namespaces/default/leases';

export async function overload(say: (text: string) => void): Promise<readonly Figure[]> {
  const why = whyNoCluster();
  if (why !== undefined) {
    say(why);
    return [];
  }
  const processes = await ClusterProcesses.start({ hosts: 1 });
  const [closed, open] = [Subprocess.start('load/create-load'), Subprocess.start('load/open-load')];
  const quotas: CpuQuota[] = [];
  try {
    const target = targetOf(processes.kubeconfig);
    const pids = [processes.hosts[0]!.pid, processes.gateway.pid];
    quotas.push(CpuQuota.confine([pids[0]!], hostCores), CpuQuota.confine([pids[1]!], gatewayCores));
    const warmUp = await closed.ask<CreateResult>({ target, ...PEAK_RUN, measuredMs: WARM_UP_MS } satisfies CreateRun);
    let readUsage = startUsage(pids);
    const startedMs = performance.now();
    const closedRun = await closed.ask<CreateResult>({ target, ...PEAK_RUN } satisfies CreateRun);
    // `perSecond` leaves out the creates that overlap the end, which are many at this latency.
    const peak = (closedRun.all * 1_000) / (performance.now() - startedMs);
    if (warmUp.failed + closedRun.failed > 0) throw new Error('creates were rejected while the peak was measured');
    say(`peak: ${perSecond(peak)}; ${readUsage()}`);
    readUsage = startUsage(pids);
    const rates = [
      ...Array<number>(overloadSeconds).fill(Math.round(FACTOR * peak)),
      ...Array<number>(CALM_SECONDS).fill(Math.round(peak / 2)),
    ];
    const [seconds, essential] = await Promise.all([
      open.ask<readonly OpenSecond[]>({ target, rates } satisfies OpenRun),
      probeEssentials(target),
      report(() => say(`overload: ${readUsage()}`)),
    ]);
    const memoryMb = pids.map((pid) => Math.round(memoryOf(pid).rssMb));
    for (const quota of quotas) quota.remove();
    const stored = (await countConfigMaps(target)) - warmUp.all - closedRun.all;
    return judge({ peak, seconds, essential, memoryMb, stored, lost: await countLostLeases(processes) });
  } finally {
    for (const quota of quotas) quota.remove();
    await Promise.all([closed.stop(), open.stop(), processes.stop()]);
  }
}

/** Returns a function that describes the host's and the gateway's CPU usage since its last call, and their memory. */
function startUsage(pids: readonly number[]): () => string {
  let [sinceMs, before] = [performance.now(), pids.map(cpuMs)];
  return () => {
    const [nowMs, after] = [performance.now(), pids.map(cpuMs)];
    const [host, gateway] = pids.map((pid, i) => {
      const cores = (after[i]! - before[i]!) / (nowMs - sinceMs);
      return `${cores.toFixed(2)} cores, ${Math.round(memoryOf(pid).rssMb)} MB`;
    });
    [sinceMs, before] = [nowMs, after];
    return `host ${host}; gateway ${gateway}`;
  };
}

async function report(print: () => void): Promise<void> {
  for (let i = 0; i < 5; i++) await pause((overloadSeconds * 1_000) / 5).then(print);
}

/** Updates a Lease and deletes another once a second, as the same user as the load. Returns NaN for each failure. */
async function probeEssentials(target: Target): Promise<number[]> {
  const connection = await H2Connection.open(target);
  const lease = (name: string) => ({ apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', metadata: { name } });
  const latenciesMs: number[] = [];
  const timed = async (send: () => Promise<unknown>) => {
    const startedMs = performance.now();
    const result = await send().catch(() => undefined);
    latenciesMs.push(result === undefined ? Number.NaN : performance.now() - startedMs);
    return result as object | undefined;
  };
  for (const endMs = performance.now() + overloadSeconds * 1_000; performance.now() < endMs; await pause(1_000)) {
    const created = await timed(() => post(connection, LEASES, lease('probe')));
    await timed(() => put(connection, `${LEASES}/probe`, { ...created, spec: { holderIdentity: 'bench' } }));
    await timed(() => remove(connection, `${LEASES}/probe`));
  }
  connection.close();
  return latenciesMs;
}

/** Without the ConfigMap that every namespace has. */
async function countConfigMaps(target: Target): Promise<number> {
  const connection = await H2Connection.open(target);
  const list = await answerOf(connection, `${pathOf.configmap}?limit=1`).finally(() => connection.close());
  return (list as { metadata: { remainingItemCount: number } }).metadata.remainingItemCount;
}

interface Outcome {
  readonly peak: number;
  readonly seconds: readonly OpenSecond[];
  readonly essential: readonly number[];
  readonly memoryMb: readonly number[];
  /** The objects that the open load has left in the store. */
  readonly stored: number;
  readonly lost: number;
}

function judge({ peak, seconds, essential, memoryMb, stored, lost }: Outcome): Figure[] {
  const sum = (field: Exclude<keyof OpenSecond, 'latenciesMs'>) => seconds.reduce((all, one) => all + one[field], 0);
  const latenciesMs = seconds.slice(0, overloadSeconds).flatMap((second) => second.latenciesMs);
  const useful = latenciesMs.filter((latencyMs) => latencyMs <= USEFUL_MS).length / overloadSeconds;
  const isImpaired = ({ shed, failed, unsent, latenciesMs: all }: OpenSecond) =>
    shed + failed + unsent > 0 || all.some((latencyMs) => latencyMs > RECOVERED_MS);
  const recoverySeconds = seconds.slice(overloadSeconds).findLastIndex(isImpaired) + 1;
  const essentialFailed = essential.filter(Number.isNaN).length;
  const percentiles = (values: number[]) => {
    const { p50, p99 } = distributionOf(values);
    return { p50: ms(p50), p99: ms(p99) };
  };
  const figures: Figure[] = [
    {
      name: `Useful creates under ${FACTOR} times the peak for ${overloadSeconds} s`,
      value: perSecond(useful),
      limit: `${perSecond(peak)} (peak)`,
      ratio: useful / peak,
      ...percentiles(latenciesMs),
      note: `${hostCores} cores for the host, ${gatewayCores} for the gateway; ${sum('shed')} shed, ${sum('failed')} failed, ${sum('unsent')} not sent`,
    },
    {
      name: 'Failed Lease writes and deletes under overload',
      value: `${essentialFailed} of ${essential.length}`,
      ...percentiles(essential.filter(Number.isFinite)),
    },
    { name: 'Host leases lost under overload', value: String(lost) },
    { name: 'Recovery from overload', value: `${recoverySeconds} s` },
    {
      name: 'Memory after overload',
      value: `${memoryMb[0]} MB`,
      note: `host RSS, with ${stored} new objects; gateway ${memoryMb[1]} MB`,
    },
  ];
  const problems = [
    lost > 0 && 'the host lost its lease',
    useful < USEFUL_SHARE_MIN * peak && 'useful throughput is too low',
    useful > USEFUL_SHARE_MAX * peak && 'other work on the machine distorted the peak, so the load was too low',
    essentialFailed > 0 && 'Lease writes or deletes failed',
    recoverySeconds > RECOVERY_MAX_SECONDS && 'recovery is too slow',
    stored < sum('created') && 'acknowledged creates are missing',
    stored > sum('created') + sum('failed') && 'shed creates were applied',
  ].filter(Boolean);
  if (problems.length > 0) throw new Error(`${problems.join('; ')}\n${tableOf(figures)}`);
  return figures;
}
