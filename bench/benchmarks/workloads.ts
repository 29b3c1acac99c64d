/**
 * Measures common tasks of the workload controllers. The baselines are the cost of the commits alone, and Kubernetes
 * itself if its binaries are on the PATH.
 */
import { commitsOf } from '../harness/commits.js';
import { median } from '../harness/distribution.js';
import { cpuMs, memoryOf } from '../harness/process-facts.js';
import { Subprocess } from '../harness/subprocess.js';
import { type Figure, ms } from '../harness/report.js';
import { SimulatedCluster } from '../harness/simulated-cluster.js';
import type { Target } from '../harness/target.js';
import { TroupeServer } from '../harness/troupe-server.js';
import { KubernetesCluster, missingBinaries } from '../kubernetes/kubernetes-cluster.js';
import type { KubeletsRun } from '../kubernetes/stand-in-kubelets.js';
import { H2Connection } from '../load/h2-connection.js';
import { type Workload, workloadsOf } from '../load/workloads.js';

const rounds = Number(process.env['BENCH_ROUNDS'] ?? 3);
const scale = { jobs: 1_000, members: 200, nodes: Number(process.env['BENCH_NODES'] ?? 5_000) };
const podBytes = 3_000;
const WITH_STAND_INS = '  The same in a single process, with stand-in kubelets';

/** Troupe or Kubernetes. */
interface Cluster {
  readonly target: Target;
  readonly pids: readonly number[];
  stop(): Promise<void>;
}

interface Spent {
  readonly tookMs: number;
  readonly cpuMs: number;
  /** Meaningful only for Troupe. */
  readonly commits: number;
}

interface Life {
  /** One entry per workload, in order. */
  readonly spent: readonly Spent[];
  /** Memory after the last workload. */
  readonly memoryMb: number;
}

export async function workloads(say: (text: string) => void): Promise<readonly Figure[]> {
  const missing = missingBinaries();
  if (missing.length > 0) say(`skipping the comparison with Kubernetes: not found on the PATH: ${missing.join(', ')}`);
  const [ours, alike, theirs, bare]: [Life[], Life[], Life[], number[]] = [[], [], [], []];
  for (let round = 1; round <= rounds; round++) {
    const sayOf = (who: string) => (text: string) => say(`round ${round}, ${who}: ${text}`);
    const troupe = await SimulatedCluster.start(scale.nodes);
    bare.push(await troupe.measureBareCommits(podBytes));
    ours.push(await live(troupe, sayOf('Troupe')));
    alike.push(await live(await startWithStandIns(), sayOf('Troupe with stand-ins')));
    if (missing.length === 0) theirs.push(await live(await KubernetesCluster.start(scale.nodes), sayOf('Kubernetes')));
  }
  const times = workloadsOf(scale).flatMap(({ name }, i) => [
    besideCommits(name, medianOf(ours, i), median(bare)),
    ...(theirs.length > 0
      ? [besideKubernetes('  The same, compared with Kubernetes', medianOf(ours, i), medianOf(theirs, i))]
      : []),
    besideKubernetes(WITH_STAND_INS, medianOf(alike, i), theirs.length > 0 ? medianOf(theirs, i) : undefined),
  ]);
  return [
    ...times,
    memoryFigure('Memory after all workloads (PSS)', ours, theirs),
    memoryFigure(WITH_STAND_INS, alike, theirs),
  ];
}

/**
 * Starts only Troupe's control plane, to match how Kubernetes is measured: with the same stand-in kubelets, which need
 * not send heartbeats.
 */
async function startWithStandIns(): Promise<Cluster> {
  const troupe = await TroupeServer.start({ upFlags: ['--node-monitor-grace-period', '600m'] });
  const kubelets = Subprocess.start('kubernetes/stand-in-kubelets');
  const run: KubeletsRun = { target: troupe.target, nodes: scale.nodes, hasFirst: true };
  await kubelets.ask(run);
  return { target: troupe.target, pids: [troupe.pid], stop: () => kubelets.stop().then(() => troupe.stop()) };
}

const sumOf = ({ pids }: Cluster, of: (pid: number) => number): number => pids.reduce((sum, pid) => sum + of(pid), 0);

async function live(cluster: Cluster, say: (text: string) => void): Promise<Life> {
  const memoryMb = () => Math.round(sumOf(cluster, (pid) => memoryOf(pid).pssMb));
  try {
    const spent: Spent[] = [];
    for (const workload of workloadsOf(scale)) {
      const one = await measure(cluster, workload);
      spent.push(one);
      say(`${workload.name} after ${ms(one.tookMs)}, ${ms(one.cpuMs)} of CPU, ${memoryMb()} MB`);
    }
    return { spent, memoryMb: memoryMb() };
  } finally {
    await cluster.stop();
  }
}

async function measure(cluster: Cluster, workload: Workload): Promise<Spent> {
  const committed = await commitsIn(cluster);
  const [before, startedAt] = [sumOf(cluster, cpuMs), performance.now()];
  await workload.run(cluster.target);
  const [tookMs, spentMs] = [performance.now() - startedAt, sumOf(cluster, cpuMs) - before];
  return { tookMs, cpuMs: spentMs, commits: (await commitsIn(cluster)) - committed };
}

/** Opens a new connection each time, because kube-apiserver closes connections that are idle for 90 seconds. */
async function commitsIn({ target }: Cluster): Promise<number> {
  const connection = await H2Connection.open(target);
  return commitsOf(connection).finally(() => connection.close());
}

function medianOf(lives: readonly Life[], workload: number): Spent {
  const of = (field: keyof Spent) => median(lives.map(({ spent }) => spent[workload]![field]));
  return { tookMs: of('tookMs'), cpuMs: of('cpuMs'), commits: of('commits') };
}

function besideCommits(name: string, { tookMs, cpuMs: spentMs, commits }: Spent, barePerSecond: number): Figure {
  const bareMs = (commits / barePerSecond) * 1_000;
  const note = `${ms(spentMs)} of CPU; ${commits} commits`;
  return { name, value: ms(tookMs), limit: `${ms(bareMs)} (Redis commits alone)`, ratio: bareMs / tookMs, note };
}

/** The ratio is Troupe's speedup over Kubernetes. */
function besideKubernetes(name: string, ours: Spent, theirs: Spent | undefined): Figure {
  if (!theirs) return { name, value: ms(ours.tookMs), note: `${ms(ours.cpuMs)} of CPU` };
  return {
    name,
    value: ms(ours.tookMs),
    limit: `${ms(theirs.tookMs)} (Kubernetes)`,
    ratio: theirs.tookMs / ours.tookMs,
    note: `${ms(ours.cpuMs)} of CPU; Kubernetes ${ms(theirs.cpuMs)}, ${(theirs.cpuMs / ours.cpuMs).toFixed(1)} times as much`,
  };
}

function memoryFigure(name: string, ours: readonly Life[], theirs: readonly Life[]): Figure {
  const mbOf = (lives: readonly Life[]) => Math.round(median(lives.map(({ memoryMb }) => memoryMb)));
  const beside = theirs.length > 0 && { limit: `${mbOf(theirs)} MB (Kubernetes)`, ratio: mbOf(ours) / mbOf(theirs) };
  return { name, value: `${mbOf(ours)} MB`, ...beside };
}
