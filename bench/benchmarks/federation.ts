/**
 * Measures a federation's hub with the same workloads and ever more members. It fails if an idle member causes a
 * commit, or if a change or a restart of the hub touches a member that it does not concern.
 */
import { setTimeout as pause } from 'node:timers/promises';
import type { BroadcastAddress, BroadcastCommand } from '../bare/broadcast.js';
import { type Arrived, monotonicMs } from '../federation/arrivals.js';
import { Federation, type Usage } from '../federation/federation.js';
import { deploymentOf, FEW, type Mix, mixOf, type Reach, replicasOf } from '../federation/mix.js';
import { distributionOf } from '../harness/distribution.js';
import { type Figure, ms } from '../harness/report.js';
import { Subprocess } from '../harness/subprocess.js';

const sizes = (process.env['BENCH_MEMBERS'] ?? '100,1000').split(',').map(Number);
const workloads = Number(process.env['BENCH_WORKLOADS'] ?? 1_000);
const rounds = Number(process.env['BENCH_ROUNDS'] ?? 100);
/** A change of more members than this is made proportionally less often. */
const MEMBERS_AT_ALL_ROUNDS = 100;
/** Three heartbeats of each member. */
const IDLE_MS = 15_000;

interface Run {
  readonly federation: Federation;
  readonly size: number;
  readonly mix: Mix;
  readonly bare: (text: string, members: number) => Promise<number>;
  readonly say: (text: string) => void;
}

const count = (value: number) => Math.round(value).toLocaleString('en-US');
const kB = (bytes: number) => `${(bytes / 1_000).toFixed(1)} kB`;
const seconds = (elapsedMs: number) => `${(elapsedMs / 1_000).toFixed(1)} s`;

export async function federation(say: (text: string) => void): Promise<readonly Figure[]> {
  if (!sizes.every((size) => Number.isInteger(size) && size >= 10) || !(workloads >= 30) || !(rounds >= 1))
    throw new Error('BENCH_MEMBERS must list numbers from 10, BENCH_WORKLOADS start at 30, and BENCH_ROUNDS at 1');
  const figures: Figure[] = [];
  for (const size of sizes) {
    const [sender, receiver] = [Subprocess.start('bare/broadcast'), Subprocess.start('bare/broadcast')];
    const started = await Federation.start();
    try {
      const bare = await connectBaseline(sender, receiver, size);
      const run = { federation: started, size, mix: mixOf(workloads, size), bare, say };
      for (const figure of await measure(run))
        figures.push({ ...figure, name: `${count(size)} members: ${figure.name}` });
    } finally {
      await Promise.all([started.stop(), sender.stop(), receiver.stop()]);
    }
  }
  return figures;
}

async function connectBaseline(sender: Subprocess, receiver: Subprocess, size: number): Promise<Run['bare']> {
  const address = await sender.ask<BroadcastAddress>({ kind: 'listen' } satisfies BroadcastCommand);
  await receiver.ask({ kind: 'connect', address, count: size } satisfies BroadcastCommand);
  return async (text, members) => {
    const startMs = monotonicMs();
    await sender.ask({ kind: 'send', text, count: members } satisfies BroadcastCommand);
    return (
      (await receiver.ask<Arrived>({ kind: 'arrived', count: members } satisfies BroadcastCommand)).lastMs - startMs
    );
  };
}

/** What the hub uses for `work`, until it has stopped committing. */
async function usageOf<T>({ federation: one }: Run, work: () => Promise<T>): Promise<Usage & { result: T }> {
  const before = await one.usage();
  const result = await work();
  await one.hub.untilQuiet();
  const after = await one.usage();
  const used = (field: keyof Usage) => after[field] - before[field];
  return { result, atMs: used('atMs'), cpuMs: used('cpuMs'), bytes: used('bytes'), commits: used('commits') };
}

async function measure(run: Run): Promise<Figure[]> {
  const { federation: one, size, mix, say } = run;
  // The first member loads the code and the types that all share.
  await one.grow(1);
  const alone = await one.hub.memory();
  const joins = await usageOf(run, () => one.grow(size));
  const joined = await one.hub.memory();
  say(`${count(size)} members have joined`);
  const deploys = await usageOf(run, () => one.deploy(mix));
  say(`${count(workloads)} workloads have rolled out, as ${count(deploys.result)} Deployments in the members`);
  const loaded = await one.hub.memory();
  const idle = await usageOf(run, () => pause(IDLE_MS));
  if (idle.commits > 0) throw new Error(`the hub made ${idle.commits} commits while its members were idle`);
  const perMember = (mb: number) => `${count((mb * 1_000) / (size - 1))} kB`;
  return [
    {
      name: 'memory per idle member',
      value: perMember(joined.retainedMb - alone.retainedMb),
      note: `retained, without workloads; ${perMember(joined.residentMb - alone.residentMb)} resident`,
    },
    {
      name: 'memory of the hub with all workloads',
      value: `${count(loaded.retainedMb)} MB`,
      note: `retained; ${count(loaded.residentMb)} MB resident; with one member ${count(alone.retainedMb)} and ${count(alone.residentMb)} MB`,
    },
    {
      name: 'CPU per idle member and minute',
      value: ms((idle.cpuMs * 60_000) / idle.atMs / size),
      note: `${kB((idle.bytes * 60_000) / idle.atMs / size)}, ${idle.commits} commits; the whole hub uses ${((100 * idle.cpuMs) / idle.atMs).toFixed(1)} % of a core`,
    },
    { name: 'CPU per join', value: ms(joins.cpuMs / (size - 1)), note: costOf(joins, size - 1) },
    {
      name: `first rollout of ${count(workloads)} workloads`,
      value: seconds(deploys.atMs),
      note: `${seconds(deploys.cpuMs)} of CPU, ${count(deploys.commits)} commits, ${count(deploys.result)} Deployments in the members`,
    },
    ...(await measureChanges(run, idle, 'few', `a new image for ${FEW} members`, FEW)),
    ...(await measureChanges(run, idle, 'divided', `a replica auctioned among ${count(size / 10)}`, 1)),
    ...(await measureChanges(run, idle, 'all', 'a new image for all members', size)),
    await measureRestart(run),
  ];
}

const costOf = ({ bytes, commits }: Pick<Usage, 'bytes' | 'commits'>, times: number) =>
  `${kB(bytes / times)}, ${(commits / times).toFixed(1)} commits`;

async function measureChanges(run: Run, idle: Usage, reach: Reach, name: string, members: number): Promise<Figure[]> {
  const candidates = run.mix.workloads.filter((workload) => workload.reach === reach);
  const times = Math.ceil(rounds * Math.min(1, MEMBERS_AT_ALL_ROUNDS / members));
  const [reached, rolledOut, bare]: [number[], number[], number[]] = [[], [], []];
  const used = await usageOf(run, async () => {
    for (let round = 0; round < times; round++) {
      const [workload, visit] = [candidates[round % candidates.length]!, 1 + Math.floor(round / candidates.length)];
      const [replicas, version] =
        reach === 'divided' ? [replicasOf(workload) + visit, 0] : [replicasOf(workload), visit];
      const { reachedMs, rolledOutMs } = await run.federation.change(workload, replicas, version, members);
      reached.push(reachedMs);
      rolledOut.push(rolledOutMs);
      bare.push(await run.bare(JSON.stringify(deploymentOf(workload, replicas, version)), members));
    }
  });
  run.say(`${name}: ${times} changes made`);
  // Heartbeats go on meanwhile, and would be charged to the changes.
  const net = (field: 'cpuMs' | 'bytes') => used[field] - (idle[field] * used.atMs) / idle.atMs;
  const [own, limit] = [distributionOf(reached), distributionOf(bare)];
  return [
    {
      name: `${name}, from apply to the last member`,
      value: ms(own.p50),
      limit: ms(limit.p50),
      ratio: own.p50 / limit.p50,
      p99: ms(own.p99),
      note: `median of ${times}; the baseline's p99 is ${ms(limit.p99)}; reported as rolled out after ${ms(distributionOf(rolledOut).p50)}`,
    },
    {
      name: `${name}, CPU until rolled out`,
      value: ms(net('cpuMs') / times),
      note: costOf({ bytes: net('bytes'), commits: used.commits }, times),
    },
  ];
}

async function measureRestart({ federation: one, size }: Run): Promise<Figure> {
  const before = await one.usage();
  const elapsedMs = await one.restartHub();
  await one.hub.untilQuiet();
  const [after, { count: changed }] = [await one.usage(), await one.arrived(0)];
  if (changed > 0) throw new Error(`the restart of the hub has changed ${changed} Deployments in the members`);
  return {
    name: 'from a restart of the hub until all have reported',
    value: seconds(elapsedMs),
    note: `${seconds(after.cpuMs)} of CPU, ${kB((after.bytes - before.bytes) / size)} per member`,
  };
}
