/** Makes sure that a CRI runtime can be used, and installs what it needs if the user agrees. Starts nothing. */
import {
  CONTAINERD_DEPENDENCIES,
  CONTAINERD_PROGRAMS,
  type DependencyName,
  NETWORK_DEPENDENCIES,
} from '../../dependencies/dependency-table.js';
import { installPackages } from '../../dependencies/install-dependencies.js';
import { dependencyProblem, localSoftware, planDependencies } from '../../dependencies/plan-dependencies.js';
import { type CriRuntimeName, socketOf } from '../../flags/runtime-name.js';
import type { Progress } from '../../process/progress.js';
import { confirm, isInteractive } from '../../process/prompt.js';
import { NEEDS_ROOT } from './cri-endpoint.js';
import { findCriProblem } from './cri-problem.js';

/** A CRI runtime has no network of its own to fall back on. */
const NETWORK_TOOLS = ['ip', 'nft'] as const;

/** Throws a one-line Error. */
export async function ensureCri(name: CriRuntimeName, assumeYes: boolean, progress: Progress): Promise<void> {
  if (process.platform !== 'linux' || process.geteuid?.() !== 0) throw new Error(NEEDS_ROOT);
  if (name === 'containerd')
    return ensurePrograms([...CONTAINERD_PROGRAMS, ...NETWORK_TOOLS], CONTAINERD_DEPENDENCIES, assumeYes, progress);
  const problem = await findCriProblem(socketOf(name));
  if (problem) throw new Error(`${problem.reason}. (--runtime containerd starts a containerd for this node.)`);
  return ensurePrograms(NETWORK_TOOLS, NETWORK_DEPENDENCIES, assumeYes, progress);
}

/** Installs all that are `wanted` if one of the `required` is missing. */
async function ensurePrograms(
  required: readonly DependencyName[],
  wanted: readonly DependencyName[],
  assumeYes: boolean,
  progress: Progress,
): Promise<void> {
  const findMissing = () => required.map((name) => dependencyProblem(name)).find(Boolean);
  const [missing, { manager }] = [findMissing(), localSoftware()];
  if (!missing) return;
  const isAgreed =
    manager &&
    (assumeYes || (isInteractive() && (await confirm(`${missing.cause}. Install it with ${manager.tool}?`, true))));
  if (!isAgreed) throw new Error(`${missing.cause}: ${missing.fix}${manager ? ', or pass --yes' : ''}`);
  const { packages, problems } = await planDependencies([...wanted, 'perl'], progress);
  if (problems.length > 0) throw new Error(problems.join('; '));
  await installPackages(packages, progress);
  const still = findMissing();
  if (still) throw new Error(`${still.cause}: ${still.fix}`);
}
