/** Makes sure that a CRI runtime can be used, and installs containerd if the user agrees. Starts nothing. */
import { CONTAINERD_DEPENDENCIES } from '../../dependencies/dependency-table.js';
import { installPackages } from '../../dependencies/install-dependencies.js';
import { dependencyProblem, localSoftware, planDependencies } from '../../dependencies/plan-dependencies.js';
import type { Progress } from '../../process/progress.js';
import { confirm, isInteractive } from '../../process/prompt.js';
import { NEEDS_ROOT } from './cri-endpoint.js';
import { findCriProblem } from './cri-problem.js';
import { type CriRuntimeName, socketOf } from '../../flags/runtime-name.js';

const findMissing = () => (['containerd', 'ctr', 'runc'] as const).map((name) => dependencyProblem(name)).find(Boolean);

/** Throws a one-line Error. */
export async function ensureCri(name: CriRuntimeName, assumeYes: boolean, progress: Progress): Promise<void> {
  if (process.platform !== 'linux' || process.geteuid?.() !== 0) throw new Error(NEEDS_ROOT);
  if (name !== 'containerd') {
    const problem = await findCriProblem(socketOf(name));
    if (problem) throw new Error(`${problem.reason}. (--runtime containerd starts a containerd for this node.)`);
    return;
  }
  const [missing, { manager }] = [findMissing(), localSoftware()];
  if (!missing) return;
  const isAgreed =
    manager &&
    (assumeYes || (isInteractive() && (await confirm(`${missing.cause}. Install it with ${manager.tool}?`, true))));
  if (!isAgreed) throw new Error(`${missing.cause}: ${missing.fix}${manager ? ', or pass --yes' : ''}`);
  const { packages, problems } = await planDependencies([...CONTAINERD_DEPENDENCIES, 'perl'], progress);
  if (problems.length > 0) throw new Error(problems.join('; '));
  await installPackages(packages, progress);
  const still = findMissing();
  if (still) throw new Error(`${still.cause}: ${still.fix}`);
}
