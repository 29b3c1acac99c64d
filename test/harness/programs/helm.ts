/** Finds Helm on the PATH as `helm`, `helm3` and `helm4`, to test both major versions. */
import { execFile, spawnSync } from 'node:child_process';
import { promisify } from 'node:util';
import type { KubectlSession } from '../cluster/kubectl-session.js';

const run = promisify(execFile);

export interface Helm {
  /** `Helm 4` */
  readonly title: string;
  readonly major: number;
  readonly binary: string;
}

/** Returns at most one per major version. */
export function findHelms(): Helm[] {
  const found = new Map<number, Helm>();
  for (const binary of ['helm', 'helm3', 'helm4']) {
    const { stdout } = spawnSync(binary, ['version', '--template={{.Version}}'], { encoding: 'utf8' });
    const major = Number(/^v(\d+)\./.exec(stdout ?? '')?.[1]);
    if (major && !found.has(major)) found.set(major, { title: `Helm ${major}`, major, binary });
  }
  return [...found.values()];
}

/** Returns the standard output. Rejects with Helm's error output. */
export async function runHelm({ binary }: Helm, k: KubectlSession, args: readonly string[]): Promise<string> {
  const { KUBECONFIG, KUBECACHEDIR } = k.environment;
  const env = { ...process.env, KUBECONFIG, HELM_CACHE_HOME: KUBECACHEDIR };
  const place = k.namespace ? ['-n', k.namespace] : [];
  const [program, ...line] = [...k.entering, binary, ...place, ...args];
  return (await run(program!, line, { env })).stdout;
}
