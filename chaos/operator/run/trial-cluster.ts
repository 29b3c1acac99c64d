/** Starts the empty cluster of one run, in another process, which removes it when its input closes. */
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { startProgram } from '../../../runtime/programs/start-program.js';
import { BUNDLE_NAMES, BUNDLES_FLAG } from '../../../schemas/custom/crd-bundles.js';
import { splitLines } from '../../../schemas/encoding/split-lines.js';
import { killGroup } from './kill-group.js';

/** Enough for kind. */
const START_MS_MAX = 300_000;
const STOP_MS_MAX = 60_000;
const ERROR_CHARACTERS_MAX = 2_000;
/**
 * Operators often require their pods to be on different nodes. Kubernetes has none of the bundled CRDs, and to follow
 * them would double a cluster's CPU time.
 */
const OWN_FLAGS = [
  '--nodes=3',
  '--skip-probe-delays',
  '--until-stdin-closes',
  `${BUNDLES_FLAG}=${BUNDLE_NAMES.join()}`,
];

export interface TrialCluster {
  readonly kubeconfigPath: string;
  stop(): Promise<void>;
}

async function firstLine(lines: AsyncGenerator<string>): Promise<string | undefined> {
  const { value } = await lines.next();
  return value as string | undefined;
}

/** Without a `program`, it is Troupe's test cluster. Throws a one-line Error. */
export async function startTrialCluster(program: string | undefined, signal: AbortSignal): Promise<TrialCluster> {
  const own = [...process.execArgv, process.argv[1]!, 'test-cluster', ...OWN_FLAGS];
  // Ctrl-C must not take the cluster away before the operator.
  const child = startProgram(program ?? process.execPath, program ? [] : own, { detached: true });
  let errors = '';
  child.stderr.setEncoding('utf8').on('data', (text) => (errors = `${errors}${text}`.slice(-ERROR_CHARACTERS_MAX)));
  child.stdin.on('error', () => {});
  const exited = once(child, 'exit').catch((error: Error) => (errors += error.message));
  const stop = async (): Promise<void> => {
    child.stdin.end();
    child.stdout.resume();
    const timer = setTimeout(() => killGroup(child), STOP_MS_MAX);
    await exited;
    clearTimeout(timer);
    // What the program has left running may hold these open.
    for (const stream of [child.stdout, child.stderr]) stream.destroy();
  };
  const gaveUp = sleep(START_MS_MAX, undefined, { signal, ref: false }).catch(() => undefined);
  const line = await Promise.race([firstLine(splitLines(child.stdout.setEncoding('utf8'))), gaveUp]);
  if (line === undefined) {
    await stop();
    throw new Error(`failed to start a cluster: ${errors.trim().split('\n').at(-1) || 'it printed no kubeconfig'}`);
  }
  return { kubeconfigPath: program ? line.trim() : (JSON.parse(line) as { kubeconfig: string }).kubeconfig, stop };
}
