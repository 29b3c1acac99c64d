/** Lists the specs of e2e.test, and runs some of them on a lab. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, copyFileSync, existsSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import type { Progress } from '../../../../server/process/progress.js';
import { controlPlaneAddress } from '../../../../tools/lab/addresses.js';
import type { Lab } from '../../../../tools/lab/lab.js';
import { readSpecs, type SuiteResult } from '../../../harness/programs/ginkgo-report.js';
import { REGISTRY } from './spec-images.js';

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

/** Runs on the control plane's machine, which reaches only the lab. Throws if Ginkgo wrote no report. */
export async function runSpecs(lab: Lab, run: SpecRun, progress: Progress): Promise<SuiteResult> {
  const { specs, results } = run;
  const { directory, pid } = lab.controlPlane;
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
  const suiteFlags = ['--provider=skeleton', `--num-nodes=${lab.machines.length}`, `--kubectl-path=${run.kubectl}`];
  // kubectl uses no HTTP proxy for a loopback address, so the spec of proxies would skip.
  suiteFlags.push(`--host=https://${controlPlaneAddress}:${lab.network.apiPort}`);
  const child = spawn('nsenter', ['-a', '-t', pid!, run.ginkgo, ...ginkgoFlags, suite, '--', ...suiteFlags], {
    // Without the user's home and variables, no spec finds an SSH key, a proxy or a cloud's credentials.
    env: {
      PATH: `${path.dirname(run.kubectl)}:${process.env['PATH']}`,
      HOME: directory,
      TMPDIR: directory,
      KUBECONFIG: lab.kubeconfig,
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
  for (const machine of [lab.controlPlane, ...lab.machines])
    copyFileSync(path.join(machine.directory, 'log'), path.join(results, `${machine.plan.name}.log`));
  if (!existsSync(report)) throw new Error(`Ginkgo wrote no report; see ${log}`);
  // Ginkgo also reports the specs outside the focus as skipped, but without a message.
  const reported = readSpecs(report).filter(({ state, message }) => state !== 'skipped' || message !== '');
  return { specs: reported, hasSucceeded: code === 0 };
}
