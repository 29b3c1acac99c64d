/** One chaos run: starts a cluster and clients, injects the faults of a scenario, and returns the verdict. */
import { setTimeout as pause } from 'node:timers/promises';
import { SeededRandom } from '../../../../simulator/world/seeded-random.js';
import { Verdict } from './check/verdict.js';
import { ChaosCluster, type ClusterSize } from './cluster/chaos-cluster.js';
import type { LogLine } from './cluster/role-process.js';
import { ShardCensus } from './cluster/shard-census.js';
import type { FaultScene } from './faults/fault.js';
import { noteClockJumps } from './report/clock-jumps.js';
import { Diary } from './report/diary.js';
import { Beacons } from './traffic/beacons.js';
import { Traffic, type TrafficSize } from './traffic/traffic.js';

export interface RunOptions {
  readonly seed: number;
  readonly size: ClusterSize;
  readonly traffic: TrafficSize;
  /** A module to preload in host processes. */
  readonly hostHook?: string;
  readonly say: (line: string) => void;
}

export interface RunScene extends FaultScene {
  readonly verdict: Verdict;
  readonly traffic: Traffic;
  /** The log lines of all hosts, across restarts. */
  readonly hostLog: () => readonly LogLine[];
}

export interface RunResult {
  readonly verdict: Verdict;
  readonly diary: Diary;
  readonly scene: RunScene;
}

const recoveryMs = 2_000;

/** Runs `story` while the clients send traffic. Anything that it leaves broken is detected at the end. */
export async function chaosRun(options: RunOptions, story: (scene: RunScene) => Promise<void>): Promise<RunResult> {
  const { seed, size, say } = options;
  const [verdict, diary] = [new Verdict(), new Diary(say)];
  const cluster = await ChaosCluster.start(size, options.hostHook);
  const traffic = new Traffic(cluster, verdict, seed, options.traffic, (operation) => diary.answered(operation));
  const endLook = noteClockJumps(diary);
  try {
    const census = new ShardCensus(cluster);
    const beacons = new Beacons(cluster.gateways.map((_, i) => traffic.client(i)));
    const random = new SeededRandom(seed, 'faults');
    let log: readonly LogLine[] | undefined;
    const hostLog = () => log ?? cluster.hosts.flatMap(({ process }) => process.logLines());
    const scene: RunScene = { cluster, census, beacons, diary, random, verdict, traffic, hostLog };
    await beacons.make();
    await census.learn();
    await census.untilSettled(size.hosts);
    diary.tell(`${size.hosts} hosts own ${census.shards} shards; ${options.traffic.writers} writers start`);
    await traffic.start();
    await pause(recoveryMs);
    await story(scene).catch((error: Error) => verdict.broken('the cluster recovers by itself', error.message));
    await pause(recoveryMs);
    await traffic.finish();
    for (const { process } of cluster.members)
      if (process.hasCrashed)
        verdict.broken('no process exits unexpectedly', `${process.name}: ${process.output.slice(-2_000)}`);
    log = hostLog();
    return { verdict, diary, scene };
  } finally {
    endLook();
    await traffic.end();
    await cluster.end();
  }
}
