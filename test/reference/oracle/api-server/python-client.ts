/** Lists every kind with Kubernetes' Python client, which refuses a whole list if one item lacks a required field. */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import path from 'node:path';
import type { Progress } from '../../../../server/process/progress.js';
import { root } from '../../../harness/source-rules.js';

/** The current version, and one that requires more fields. */
const VERSIONS = ['37.0.3', '31.0.0'];
const SCRIPT = path.join(root, 'test/reference/oracle/api-server/list-every-kind.py');

/** Returns whether every list succeeded. */
export async function listWithPython(kubeconfig: string, progress: Progress): Promise<boolean> {
  let isPassed = true;
  for (const version of VERSIONS) {
    const packages = path.join(root, 'build', `python-client-${version}`);
    const install = ['-m', 'pip', 'install', '-q', '--no-compile', '--target', packages, `kubernetes==${version}`];
    if (!existsSync(packages))
      await progress.step(`Installing the Python client ${version}`, async () => execFileSync('python3', install));
    const env = { ...process.env, PYTHONPATH: packages, KUBECONFIG: kubeconfig, NO_PROXY: '127.0.0.1' };
    if (spawnSync('python3', [SCRIPT], { env, stdio: 'inherit' }).status !== 0) isPassed = false;
  }
  return isPassed;
}
