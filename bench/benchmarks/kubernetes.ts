/** Compares requests for ConfigMaps with kube-apiserver and etcd. The servers take turns in each round. */
import { setTimeout as pause } from 'node:timers/promises';
import { ClusterProcesses, whyNoCluster } from '../../test/harness/cluster/cluster-processes.js';
import { median } from '../harness/distribution.js';
import { targetOf } from '../harness/kubeconfig.js';
import { cpuMs, memoryOf } from '../harness/process-facts.js';
import { type Figure, perSecond } from '../harness/report.js';
import { Subprocess } from '../harness/subprocess.js';
import type { Target } from '../harness/target.js';
import { TroupeServer } from '../harness/troupe-server.js';
import { KubernetesCluster, missingBinaries } from '../kubernetes/kubernetes-cluster.js';
import { pathOf } from '../load/bodies.js';
import type { SpreadResult, SpreadRun } from '../load/spread-creates.js';
import type { VerbResult, VerbRun } from '../load/verb-load.js';
import type { WatchMessage, WatchResult } from '../load/watch-load.js';

const rounds = Number(process.env['BENCH_ROUNDS'] ?? 3);
const CREATES_PER_ROUND = 5_000;
const READS_MS = 3_000;
const WATCHERS = 100;
const WATCH_BATCHES = 16;
const BATCH = 32;
const verbs = ['Creates', 'Gets', 'Lists of 500', 'Lists by label', 'Watch events'] as const;
type Verb = (typeof verbs)[number];

class Side {
  readonly #samples: Partial<Record<Verb, { perSecond: number; cpuMicros: number }[]>> = {};
  readonly #creates = Subprocess.start('load/spread-creates');
  readonly #verbs = Subprocess.start('load/verb-load');
  readonly #watchers = Subprocess.start('load/watch-load');

  constructor(
    readonly name: string,
    private readonly target: Target,
    private readonly pids: readonly number[],
    private readonly server: { stop(): Promise<void> },
  ) {}

  get pssMb(): number {
    return Math.round(this.pids.reduce((sum, pid) => sum + memoryOf(pid).pssMb, 0));
  }

  /** Leaves out the first round, which is a warm-up. */
  medianOf(verb: Verb, field: 'perSecond' | 'cpuMicros'): number {
    return median(this.#samples[verb]!.slice(1).map((sample) => sample[field]));
  }

  async runRound(): Promise<void> {
    const creates: SpreadRun = { targets: [this.target], inFlight: 64, countMax: CREATES_PER_ROUND };
    await this.#measure('Creates', async () => (await this.#creates.ask<SpreadResult>(creates)).created);
    await this.#request({ verb: 'apply', measuredMs: 60_000, countMax: 256 }); // The objects that the gets read.
    await this.#measure('Gets', () => this.#request({ verb: 'get', measuredMs: READS_MS }));
    const list = (query: string) =>
      this.#request({ verb: 'list', path: `${pathOf.configmap}?${query}`, measuredMs: READS_MS });
    await this.#measure('Lists of 500', () => list('limit=500'));
    await this.#measure('Lists by label', () => list('labelSelector=app%3Dabsent'));
    await this.#measureWatches();
  }

  /** The cost includes the creates that cause the events. */
  async #measureWatches(): Promise<void> {
    const tell = (message: WatchMessage) => this.#watchers.ask<WatchResult>(message);
    const path = `${pathOf.configmap}?watch=1&sendInitialEvents=false&resourceVersionMatch=NotOlderThan`;
    await tell({ do: 'open', target: this.target, protocol: 'h2', watchers: WATCHERS, path });
    await pause(1_000); // Until the server has registered all watches.
    await this.#measure('Watch events', async () => {
      // In small batches, because both servers close a watch that falls behind.
      for (let batch = 1; batch <= WATCH_BATCHES; batch++) {
        await this.#creates.ask<SpreadResult>({ targets: [this.target], inFlight: BATCH, countMax: BATCH });
        await tell({ do: 'receive', eventsEach: batch * BATCH });
      }
      return WATCH_BATCHES * BATCH * WATCHERS;
    });
    await tell({ do: 'close' });
  }

  async #request(run: Omit<VerbRun, 'target'>): Promise<number> {
    const { count, failed } = await this.#verbs.ask<VerbResult>({ ...run, target: this.target } satisfies VerbRun);
    if (failed > 0) throw new Error(`${this.name} rejected ${failed} ${run.verb} requests`);
    return count;
  }

  async #measure(verb: Verb, work: () => Promise<number>): Promise<void> {
    const cpu = () => this.pids.reduce((sum, pid) => sum + cpuMs(pid), 0);
    const [cpuBefore, startedMs] = [cpu(), performance.now()];
    const count = await work();
    const seconds = (performance.now() - startedMs) / 1_000;
    (this.#samples[verb] ??= []).push({ perSecond: count / seconds, cpuMicros: ((cpu() - cpuBefore) * 1_000) / count });
  }

  async stop(): Promise<void> {
    await Promise.all([this.#creates, this.#verbs, this.#watchers, this.server].map((one) => one.stop()));
  }
}

export async function kubernetes(say: (text: string) => void): Promise<readonly Figure[]> {
  const missing = missingBinaries();
  const why = missing.length > 0 ? `skipped: ${missing.join(', ')} not found on the PATH` : whyNoCluster();
  if (why !== undefined) {
    say(why);
    return [];
  }
  const sides: Side[] = [];
  try {
    const theirs = await KubernetesCluster.start(1);
    sides.push(new Side(`Kubernetes ${await theirs.readVersion()}`, theirs.target, theirs.pids, theirs));
    const single = await TroupeServer.start();
    sides.push(new Side('one process', single.target, [single.pid], single));
    const cluster = await ClusterProcesses.start({ hosts: 1, execArgv: process.execArgv });
    const pids = [...cluster.hosts, cluster.gateway, cluster.nats, cluster.redis].map(({ pid }) => pid);
    sides.push(new Side('over NATS and Redis', targetOf(cluster.kubeconfig), pids, cluster));
    for (let round = 0; round <= rounds; round++) {
      say(round === 0 ? 'warming up' : `round ${round} of ${rounds}`);
      for (const side of sides) await side.runRound();
    }
    return sides.slice(1).flatMap((side) => compare(side, sides[0]!));
  } finally {
    await Promise.all(sides.map((side) => side.stop()));
  }
}

function compare(ours: Side, theirs: Side): Figure[] {
  const rates = verbs.map((verb): Figure => {
    const [rate, baseline] = [ours.medianOf(verb, 'perSecond'), theirs.medianOf(verb, 'perSecond')];
    const [cpu, theirCpu] = [ours, theirs].map((side) => Math.round(side.medianOf(verb, 'cpuMicros')));
    return {
      name: `${verb}, ${ours.name}`,
      value: perSecond(rate),
      limit: `${perSecond(baseline)} (${theirs.name})`,
      ratio: rate / baseline,
      note: `${cpu} µs of CPU each; Kubernetes ${theirCpu} µs`,
    };
  });
  const [mb, theirMb] = [ours.pssMb, theirs.pssMb];
  const name = `Memory (PSS) afterwards, ${ours.name}`;
  return [...rates, { name, value: `${mb} MB`, limit: `${theirMb} MB (${theirs.name})`, ratio: mb / theirMb }];
}
