/** Lists the specs of e2e.test, and runs some of them on a cluster. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, copyFileSync, existsSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import type { Progress } from '../../../../server/process/progress.js';
import { readSpecs, type SuiteResult } from '../../../harness/programs/ginkgo-report.js';
import { REGISTRY } from './spec-images.js';

/** The cluster under test, and the machine on which the specs run, which reaches nothing else. */
export interface SpecTarget {
  /** The prefix that runs a command on that machine. */
  readonly entering: readonly string[];
  /** A directory that it sees. */
  readonly directory: string;
  readonly kubeconfig: string;
  readonly nodes: number;
  /** Replaces the kubeconfig's server. */
  readonly server?: string;
  /** Files to keep with the results, by their names there. */
  readonly logs: Readonly<Record<string, string>>;
}

export interface SpecRun {
  readonly specs: readonly string[];
  /** Paths of the executables. */
  readonly e2eTest: string;
  readonly ginkgo: string;
  readonly kubectl: string;
  /** The directory for the report and the logs. */
  readonly results: string;
}

/** Specs mostly wait, so this many fit on two cores. Ginkgo runs the serial ones alone, at the end. */
const PROCESSES_MAX = 16;
const PROGRESS_SPECS = 10;
/** The keys of the file in KUBE_TEST_REPO_LIST, without their suffix. */
const REGISTRIES = 'promoterE2e buildImage invalid gcEtcd gc sigStorage private dockerLibrary cloudProviderGcp';

/** Returns the titles. */
export async function listSpecs(e2eTest: string): Promise<string[]> {
  const options = { env: { PATH: process.env['PATH'], KUBECONFIG: '/dev/null' }, maxBuffer: 2 ** 26 };
  const { stdout } = await promisify(execFile)('unshare', ['--net', e2eTest, '--list-tests'], options);
  return stdout.split('\n').flatMap((line) => /^ {4}\S+ (.+)/.exec(line)?.[1] ?? []);
}

/** Throws if Ginkgo wrote no report. */
export async function runSpecs(target: SpecTarget, run: SpecRun, progress: Progress): Promise<SuiteResult> {
  const { specs, results } = run;
  const { directory } = target;
  const [report, log] = [path.join(results, 'report.json'), path.join(results, 'specs.log')];
  const [suite, registries] = [path.join(directory, 'e2e.test'), path.join(directory, 'registries.yaml')];
  mkdirSync(results, { recursive: true });
  rmSync(suite, { force: true });
  symlinkSync(run.e2eTest, suite); // Ginkgo recognizes a compiled suite by its extension.
  writeFileSync(
    registries,
    REGISTRIES.split(' ')
      .map((key) => `${key}Registry: ${REGISTRY}\n`)
      .join(''),
  );
  const ginkgoFlags = [
    `--procs=${Math.min(specs.length, PROCESSES_MAX)}`,
    '-v',
    '--no-color',
    '--silence-skips',
    '--timeout=4h',
    `--output-dir=${results}`,
    '--json-report=report.json',
    `--focus=^Kubernetes e2e suite (\\Q${specs.join('\\E|\\Q')}\\E)$`,
  ];
  const suiteFlags = ['--provider=skeleton', `--num-nodes=${target.nodes}`, `--kubectl-path=${run.kubectl}`];
  if (target.server) suiteFlags.push(`--host=${target.server}`);
  const child = spawn('env', [...target.entering, run.ginkgo, ...ginkgoFlags, suite, '--', ...suiteFlags], {
    // Without the user's home and variables, no spec finds an SSH key, a proxy or a cloud's credentials.
    env: {
      PATH: `${path.dirname(run.kubectl)}:${process.env['PATH']}`,
      HOME: directory,
      TMPDIR: directory,
      KUBECONFIG: target.kubeconfig,
      KUBE_TEST_REPO_LIST: registries,
    },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const exited = once(child, 'exit');
  let [finished, failed] = [0, 0];
  for await (const line of createInterface(child.stdout)) {
    appendFileSync(log, `${line}\n`);
    if (/^•!? \[[A-Z]/.test(line)) failed++;
    if (/^(•!?|S) \[/.test(line) && ++finished % PROGRESS_SPECS === 0)
      progress.print(`  ${finished} of ${specs.length} specs, ${failed} failed`);
  }
  const [code] = await exited;
  for (const [name, file] of Object.entries(target.logs)) copyFileSync(file, path.join(results, name));
  if (!existsSync(report)) throw new Error(`Ginkgo wrote no report; see ${log}`);
  // Ginkgo also reports the specs outside the focus as skipped, but without a message.
  const reported = readSpecs(report).filter(({ state, message }) => state !== 'skipped' || message !== '');
  return { specs: reported, hasSucceeded: code === 0 };
}
