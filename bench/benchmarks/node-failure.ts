/** What an application on three cloud machines notices when one of them loses its power or its link. */
import path from 'node:path';
import { Progress } from '../../server/process/progress.js';
import { parseAmount } from '../../test/checks/runner/parts.js';
import { lastLogLines } from '../../test/harness/lab/machine-commands.js';
import { createWebCluster, receivedPosts } from '../../test/harness/lab/web-cluster.js';
import { BareLab } from '../../tools/lab/bare-lab.js';
import { ensureServer } from '../../tools/test-runner/test-servers.js';
import { median } from '../harness/distribution.js';
import type { Benchmark, Figure } from '../harness/report.js';
import { type Fault, type Round, runRound, SINGLE } from '../node-failure/failure-round.js';

const seconds = (ms: number): string => `${(ms / 1_000).toFixed(1)} s`;

const medianAndWorst = (timesMs: readonly number[]): string =>
  `${seconds(median(timesMs))}, at worst ${seconds(Math.max(...timesMs))}`;

/** Returns when the requests started that failed while the machine was away. */
const failuresOf = ({ requests, returnedMs }: Round, path: string): number[] =>
  requests.flatMap(({ target, isOk, startMs }) => (target === path && !isOk && startMs < returnedMs ? startMs : []));

function figuresOf(fault: Fault, rounds: readonly Round[]): Figure[] {
  const paths = [...new Set(rounds[0]!.requests.map(({ target }) => target))].filter((name) => name !== SINGLE).sort();
  const late = rounds.flatMap(({ requests, returnedMs }) => requests.filter(({ startMs }) => startMs >= returnedMs));
  const lateFailures = Map.groupBy(
    late.filter(({ isOk }) => !isOk),
    ({ target }) => target,
  );
  return [
    ...paths.map((name) => ({
      name: `${fault} cut: last failed request, ${name}`,
      value: medianAndWorst(rounds.map((round) => Math.max(0, ...failuresOf(round, name)))),
      note: `${rounds.flatMap((round) => failuresOf(round, name)).length} failed in ${rounds.length} rounds`,
    })),
    {
      name: `${fault} cut: a single replica answers again`,
      value: medianAndWorst(rounds.map(({ replacedMs }) => replacedMs)),
    },
    {
      name: `${fault} cut: failed requests after the return`,
      value: `${late.filter(({ isOk }) => !isOk).length} of ${late.length}`,
      note: Array.from(lateFailures, ([name, failures]) => `${name}: ${failures.length}`).join('; '),
    },
  ];
}

export const nodeFailure: Benchmark = async (say) => {
  if (process.getuid?.() !== 0) return [{ name: 'node failure', value: 'skipped', note: 'the lab requires root' }];
  const count = parseAmount('BENCH_ROUNDS', process.env['BENCH_ROUNDS'] ?? '10');
  const afterReturnMs = parseAmount('BENCH_SECONDS', process.env['BENCH_SECONDS'] ?? '60') * 1_000;
  const progress = new Progress();
  const etcd = await ensureServer('etcd', path.resolve(import.meta.dirname, '../../etcd'), progress, 'etcd-server');
  if (etcd.kind === 'absent') throw new Error(etcd.reason);
  const executableDirectories = [path.dirname(etcd.binary)];
  const lab = await BareLab.start({
    machines: 3,
    hasEngine: true,
    isCloud: true,
    executableDirectories,
    onPowerChange: () => {},
  });
  try {
    await lab.ready();
    await createWebCluster(lab, progress);
    const figures: Figure[] = [];
    for (const fault of ['power', 'link'] as const) {
      const rounds: Round[] = [];
      while (rounds.length < count) {
        const round = await runRound(lab, fault, afterReturnMs);
        rounds.push(round);
        const lastMs = Math.max(0, ...failuresOf(round, 'ClusterIP'));
        say(`${fault} cut ${rounds.length}: ClusterIP ${seconds(lastMs)}, single replica ${seconds(round.replacedMs)}`);
      }
      figures.push(...figuresOf(fault, rounds));
    }
    const posts = receivedPosts(lab.machines);
    return [
      ...figures,
      { name: 'POSTs that pods received twice', value: `${posts.length - new Set(posts).size} of ${posts.length}` },
    ];
  } catch (error) {
    say(lastLogLines(lab.machines));
    throw error;
  } finally {
    await lab.stop();
  }
};
