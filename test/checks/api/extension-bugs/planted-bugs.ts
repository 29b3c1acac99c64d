/** Operator bugs that other projects have reported, and how `troupe extension test` must find them. */
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { FindingType } from '../../../../simulator/extension/findings/finding.js';
import { SimulatorThread, type ThreadLimits } from '../../../../simulator/extension/simulator-thread.js';
import { type TestOptions, testExtension } from '../../../../simulator/extension/test-extension.js';
import type { SeedResult } from '../../../../simulator/extension/test-seed.js';
import { root } from '../../../harness/source-rules.js';

export interface PlantedBug {
  /** The file in `operators/`. */
  readonly name: string;
  /** A seed that finds it. */
  readonly seed: number;
  readonly finding: FindingType;
  /** A public report of this kind of bug. */
  readonly source: string;
}

export const plantedBugs: readonly PlantedBug[] = [
  { name: 'generated-name', seed: 1, finding: 'duplicate', source: 'argoproj/argo-rollouts#243' },
  { name: 'stale-cache', seed: 3, finding: 'failed-check', source: 'ray-project/kuberay#715' },
  { name: 'stuck-finalizer', seed: 4, finding: 'stuck-finalizer', source: 'movetokube/postgres-operator#35' },
  { name: 'late-record', seed: 3, finding: 'failed-check', source: 'netbox-community/netbox-operator#77' },
  { name: 'timestamp', seed: 1, finding: 'endless-writes', source: 'paperclipinc/openclaw-operator#161' },
  { name: 'missing-owner', seed: 1, finding: 'orphan', source: 'zalando/postgres-operator#941' },
  { name: 'state-in-memory', seed: 4, finding: 'missed-change', source: 'Infisical/kubernetes-operator#117' },
  { name: 'timer-in-memory', seed: 1, finding: 'failed-check', source: 'dapr/dapr#3512' },
  { name: 'delete-by-name', seed: 1, finding: 'stale-delete', source: 'k8ssandra/cass-operator#118' },
];

const SEEDS = 100;
/** A seed of those takes up to five times as long. */
const REALISTIC_SEEDS = 25;

export type SourceOptions = Omit<TestOptions, 'file'>;

export const createThread = (limits?: Partial<ThreadLimits>): SimulatorThread =>
  new SimulatorThread(new URL('../../../../bundle/simulator-worker.js', import.meta.url), limits);

/** Tests an extension whose file has this text. It can import the files of `operators/`. */
export async function testSource(
  thread: SimulatorThread,
  source: string,
  options: SourceOptions,
): Promise<SeedResult | undefined> {
  const directory = mkdtempSync(path.join(tmpdir(), 'troupe-extension-'));
  try {
    cpSync(path.join(root, 'test/checks/api/extension-bugs/operators'), directory, { recursive: true });
    const file = path.join(directory, 'extension.ts');
    writeFileSync(file, source);
    return await testExtension(thread, { ...options, file });
  } finally {
    rmSync(directory, { recursive: true });
  }
}

export const sourceOf = ({ name }: PlantedBug, hasBug: boolean): string =>
  `import { define } from './${name}.js';\nexport default define(${hasBug});\n`;

/** The files in `correct/`: realistic operators that a naive check would report. */
export const correctOperators = ['exporter', 'namespace-defaults', 'scheduled-backup', 'tenant', 'web-app'];

export const readCorrectOperator = (name: string): string =>
  readFileSync(path.join(root, 'test/checks/api/extension-bugs/correct', `${name}.ts`), 'utf8');

/** Throws unless each bug is found within 100 seeds, and nothing is found in the correct operators. */
export async function sweepPlantedBugs(log: (line: string) => void): Promise<void> {
  const thread = createThread();
  try {
    for (const bug of plantedBugs) {
      const found = await testSource(thread, sourceOf(bug, true), { first: 1, count: SEEDS });
      if (found?.finding?.type !== bug.finding)
        throw new Error(
          `${bug.name}: expected ${bug.finding}, but found ${JSON.stringify(found?.finding) ?? 'nothing'}`,
        );
      log(`${bug.name}: ${bug.finding} at seed ${found.seed}, steps after shrinking: ${found.steps}`);
      log(await sweepCorrect(thread, `${bug.name} without the bug`, sourceOf(bug, false), SEEDS));
    }
    for (const name of correctOperators)
      log(await sweepCorrect(thread, name, readCorrectOperator(name), REALISTIC_SEEDS));
  } finally {
    await thread.close();
  }
}

async function sweepCorrect(thread: SimulatorThread, title: string, source: string, count: number): Promise<string> {
  const before = process.cpuUsage();
  const failure = await testSource(thread, source, { first: 1, count });
  if (failure) throw new Error(`${title} fails seed ${failure.seed}: ${failure.finding?.message}`);
  const { user, system } = process.cpuUsage(before);
  return `${title}: passes ${count} seeds in ${((user + system) / 1e6).toFixed(1)} s of CPU time`;
}
