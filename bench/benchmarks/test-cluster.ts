/** Compares `startCluster()` with the etcd and kube-apiserver that envtest starts. They take turns in each round. */
import { loadavg } from 'node:os';
import { type ClusterOptions, startCluster } from '../../sdk/start-cluster.js';
import { treeOf } from '../beside/process-tree.js';
import { median } from '../harness/distribution.js';
import { cpuMicros, memoryOf } from '../harness/process-facts.js';
import { type Figure, ms } from '../harness/report.js';
import { ofLauncher } from '../harness/troupe-server.js';
import { KubernetesCluster, missingBinaries } from '../kubernetes/kubernetes-cluster.js';

const rounds = Number(process.env['BENCH_ROUNDS'] ?? 5);

const megabytes = (value: number): string => `${Math.round(value)} MB`;
const QUANTITIES = {
  readyMs: ['Time until ready', ms],
  cpuMs: ['CPU time until ready', ms],
  rssMb: ['Memory (RSS)', megabytes],
  privateMb: ['Memory that clusters cannot share', megabytes],
} as const;
type Sample = Record<keyof typeof QUANTITIES, number>;

const SETTINGS: Readonly<Record<string, ClusterOptions>> = {
  'no controllers': { controllers: 'none' },
  'controllers and a node': {},
};

export async function testCluster(say: (text: string) => void): Promise<readonly Figure[]> {
  const missing = missingBinaries(['etcd', 'kube-apiserver']);
  if (missing.length > 0) say(`no baseline: ${missing.join(', ')} not found on the PATH`);
  Object.assign(process.env, ofLauncher);
  const theirs: Sample[] = [];
  const ours = new Map<string, Sample[]>(Object.keys(SETTINGS).map((name) => [name, []]));
  // The first round fills the page cache, and is not counted.
  for (let round = 0; round <= rounds; round++) {
    say(`${round === 0 ? 'warming up' : `round ${round} of ${rounds}`}, load average ${loadavg()[0]!.toFixed(1)}`);
    if (missing.length === 0) theirs.push(await measure(() => KubernetesCluster.startAsEnvtest()));
    for (const [name, samples] of ours) samples.push(await measure(() => startCluster(SETTINGS[name])));
  }
  return [...ours].flatMap(([name, samples]) => compare(name, samples.slice(1), theirs.slice(1)));
}

/** Counts all processes that the start adds. */
async function measure(start: () => Promise<{ stop(): Promise<void> }>): Promise<Sample> {
  const [before, startedMs] = [treeOf(process.pid), performance.now()];
  const cluster = await start();
  try {
    const readyMs = performance.now() - startedMs;
    const pids = treeOf(process.pid).filter((pid) => !before.includes(pid));
    const memories = pids.map(memoryOf);
    return {
      readyMs,
      cpuMs: sum(pids.map(cpuMicros)) / 1_000,
      rssMb: sum(memories.map(({ rssMb }) => rssMb)),
      privateMb: sum(memories.map(({ rssMb, fileMb }) => rssMb - fileMb)),
    };
  } finally {
    await cluster.stop();
  }
}

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

function compare(setting: string, ours: readonly Sample[], theirs: readonly Sample[]): Figure[] {
  return (Object.keys(QUANTITIES) as (keyof Sample)[]).map((quantity) => {
    const [title, format] = QUANTITIES[quantity];
    const medianOf = (samples: readonly Sample[]) => median(samples.map((sample) => sample[quantity]));
    const figure = { name: `${title}, ${setting}`, value: format(medianOf(ours)) };
    if (theirs.length === 0) return figure;
    return { ...figure, limit: `${format(medianOf(theirs))} (envtest)`, ratio: medianOf(ours) / medianOf(theirs) };
  });
}
