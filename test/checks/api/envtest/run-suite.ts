/** Runs one Ginkgo suite, and reads its report. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { findExecutable } from '../../../../runtime/programs/find-executable.js';
import type { Progress } from '../../../../server/process/progress.js';
import { deadlineFor } from '../../../harness/deadlines.js';
import { readSpecs, type SuiteResult } from '../../../harness/programs/ginkgo-report.js';
import { root } from '../../../harness/source-rules.js';
import type { BuiltSuite } from './build-suite.js';

export interface SuiteRun extends BuiltSuite {
  readonly name: string;
  readonly test: string;
  /** A regular expression that selects specs. */
  readonly focus: string | undefined;
  /** Lets envtest start the kube-apiserver and etcd on the PATH instead. */
  readonly isOnKubernetes: boolean;
}

/**
 * The suites listen on fixed ports of every address, so each gets a network namespace. kube-apiserver does not start
 * without a default route.
 */
const IN_NAMESPACE = `ip link set lo up && ip link add here type veth peer there && ip link set there up &&
ip link set here up && ip address add 192.0.2.1/24 dev here && ip route add default via 192.0.2.2 && exec "$@"`;
const PROGRESS_SPECS = 50;

export const RESULTS_DIRECTORY = path.join(root, 'build', 'envtest');

/** Throws if the suite wrote no report. */
export async function runSuite(run: SuiteRun, progress: Progress): Promise<SuiteResult> {
  const results = path.join(RESULTS_DIRECTORY, run.isOnKubernetes ? `${run.name}-kubernetes` : run.name);
  const [report, log] = [`${results}.json`, `${results}.log`];
  mkdirSync(RESULTS_DIRECTORY, { recursive: true });
  rmSync(report, { force: true });
  writeFileSync(log, '');
  const troupe = [process.execPath, path.join(root, 'build', 'bundle', 'main.js')];
  const cluster = run.isOnKubernetes ? [] : [...troupe, 'test-cluster', '--controllers', 'none', '--log-file', log];
  const flags = [`-test.run=^${run.test}$`, '-ginkgo.v', '-ginkgo.no-color', `-ginkgo.json-report=${report}`];
  const suite = [run.binary, ...flags, ...(run.focus === undefined ? [] : [`-ginkgo.focus=${run.focus}`])];
  const child = spawn('unshare', ['--net', 'sh', '-c', IN_NAMESPACE, 'sh', ...cluster, ...suite], {
    cwd: run.directory,
    env: { ...process.env, ...environmentOf(run) },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const exited = once(child, 'exit');
  let finished = 0;
  for await (const line of createInterface(child.stdout)) {
    writeFileSync(log, `${line}\n`, { flag: 'a' });
    if (line.startsWith('•') && ++finished % PROGRESS_SPECS === 0) progress.print(`  ${finished} specs`);
  }
  const [code] = await exited;
  if (!existsSync(report)) throw new Error(`${run.name} wrote no report; see ${log}`);
  return { specs: readSpecs(report), hasSucceeded: code === 0 };
}

function environmentOf({ isOnKubernetes }: SuiteRun): NodeJS.ProcessEnv {
  const timeout = `${deadlineFor()}ms`;
  const kubernetes = {
    USE_EXISTING_CLUSTER: 'false',
    TEST_ASSET_KUBE_APISERVER: findExecutable('kube-apiserver'),
    TEST_ASSET_ETCD: findExecutable('etcd'),
    KUBEBUILDER_CONTROLPLANE_START_TIMEOUT: timeout,
    KUBEBUILDER_CONTROLPLANE_STOP_TIMEOUT: timeout,
  };
  return { GOMEGA_DEFAULT_EVENTUALLY_TIMEOUT: `${deadlineFor(5_000)}ms`, ...(isOnKubernetes && kubernetes) };
}
