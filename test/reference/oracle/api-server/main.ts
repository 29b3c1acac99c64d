/** `npm run check -- api-server` compares Troupe with kube-apiserver. README.md explains the options. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { startCluster } from '../../../../sdk/start-cluster.js';
import { Progress } from '../../../../server/process/progress.js';
import { parseAmount, reportSkip, selectParts } from '../../../checks/runner/parts.js';
import { root } from '../../../harness/source-rules.js';
import type { Answer } from './answer.js';
import { type ApiClient, apiClient } from './api-client.js';
import { compare, type Comparison, describeUnlisted } from './compare.js';
import { generateSequence, generateSequences } from './generated-sequences.js';
import { startKubernetes } from './kubernetes-server.js';
import { manifestSequences } from './manifest-sequences.js';
import { listWithPython } from './python-client.js';
import { readAnswers, SAMPLE_FILE, sampleSequences, writeAnswers } from './recorded-answers.js';
import { runSequences } from './run-sequences.js';
import type { Sequence } from './sequence.js';
import { subjects } from './subjects.js';

const { values: options } = parseArgs({
  options: {
    steps: { type: 'string', default: '21000' },
    seed: { type: 'string', default: '1' },
    kinds: { type: 'string' },
    only: { type: 'string' },
    manifests: { type: 'string' },
    'kube-apiserver': { type: 'string' },
    answers: { type: 'string' },
    record: { type: 'boolean', default: false },
  },
});
const RESULTS = path.join(root, 'build', 'api-server-check');
const progress = new Progress();
const cleanups: (() => unknown)[] = [];
const owner = { teardown: (cleanup: () => unknown) => void cleanups.push(cleanup) };

function selectSequences(): Sequence[] {
  if (options.record) return sampleSequences();
  const seed = parseAmount('--seed', options.seed);
  const [kind, number] = options.only?.split('#') ?? [];
  const subject = subjects.find((one) => one.kind === kind);
  if (subject) return [generateSequence(subject, seed, Number(number))];
  const kinds = selectParts(
    subjects.map((one) => one.kind),
    options.kinds?.split(',') ?? [],
  );
  const steps = options.steps === '0' ? 0 : parseAmount('--steps', options.steps);
  const all = [
    ...generateSequences(seed, steps, kinds),
    ...(options.manifests ? manifestSequences(options.manifests) : []),
  ];
  const selected = all.filter(({ title, kind }) => kinds.includes(kind) && title === (options.only ?? title));
  if (selected.length === 0) throw new Error('the options select no sequence');
  return selected;
}

function run(server: string, api: ApiClient, sequences: readonly Sequence[]): Promise<Map<Sequence, Answer[]>> {
  const report = (done: number) => done % 1_000 === 0 && progress.print(`${server}: ${done} of ${sequences.length}`);
  return progress.step(`Sending ${sequences.length} sequences to ${server}`, () =>
    runSequences(api, sequences, owner, report),
  );
}

async function askKubernetes(sequences: readonly Sequence[]): Promise<Map<Sequence, Answer[]>> {
  const known = options.answers && readAnswers(options.answers, sequences);
  if (known) return known;
  const directory = mkdtempSync(path.join(tmpdir(), 'troupe-kube-apiserver-'));
  owner.teardown(() => rmSync(directory, { recursive: true, force: true }));
  const { api, stop } = await startKubernetes(options['kube-apiserver'], directory, progress);
  let answers: Awaited<ReturnType<typeof run>>;
  try {
    answers = await run('kube-apiserver', api, sequences);
  } finally {
    await stop();
  }
  const file = options.record ? SAMPLE_FILE : options.answers;
  if (file && !options.only) writeAnswers(file, answers);
  return answers;
}

function summarize(title: string, comparison: Comparison): string[] {
  const { steps, accepted, listed, unlisted } = comparison;
  if (unlisted.size > 0) process.exitCode = 1;
  return [
    ...describeUnlisted(comparison),
    ...[...listed].map(([{ difference }, count]) => `Listed, ${count} x: ${difference}`),
    `${title}: ${steps} steps compared, ${accepted} accepted by Kubernetes, ${unlisted.size} causes outside the list\n`,
  ];
}

async function main(): Promise<void> {
  const sequences = selectSequences();
  const kubernetes = await askKubernetes(sequences);
  mkdirSync(RESULTS, { recursive: true });
  rmSync(path.join(RESULTS, 'troupe.log'), { force: true });
  const cluster = await startCluster({ controllers: 'none', nodes: 0, logFile: path.join(RESULTS, 'troupe.log') });
  owner.teardown(() => cluster.stop());
  const troupe = await run('Troupe', apiClient(cluster.kubeconfig), sequences);
  const [generated, manifests] = [sequences.filter(({ isKept }) => !isKept), sequences.filter(({ isKept }) => isKept)];
  const projects = new Set(manifests.map(({ title }) => title.split(path.sep)[0]));
  const lines = summarize(`${generated.length} generated sequences`, compare(generated, kubernetes, troupe));
  if (manifests.length > 0)
    lines.push(
      ...summarize(
        `${manifests.length} manifests of ${projects.size} projects`,
        compare(manifests, kubernetes, troupe),
      ),
    );
  process.stdout.write(`${lines.join('\n')}\n`);
  const differing = options.only ? sequences : [];
  for (const sequence of differing) {
    const steps = sequence.steps.map((step, i) => ({
      step,
      kubernetes: kubernetes.get(sequence)![i],
      troupe: troupe.get(sequence)![i],
    }));
    writeFileSync(path.join(RESULTS, 'steps.json'), JSON.stringify(steps, undefined, 1));
    progress.print(`The requests and answers are in ${path.join(RESULTS, 'steps.json')}.`);
  }
  if (options.only || options.record) return;
  if (!options.manifests) reportSkip('public manifests and the Python client', '--manifests is not given');
  else if (!(await listWithPython(cluster.kubeconfig, progress))) process.exitCode = 1;
}

try {
  await main();
} catch (error) {
  progress.print(`troupe: ${(error as Error).message}`);
  process.exitCode = 1;
}
for (const cleanup of cleanups.reverse()) await cleanup();
