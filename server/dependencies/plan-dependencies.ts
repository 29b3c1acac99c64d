/** Decides which packages to install, and describes what the user must install instead. Changes no package. */
import type { Progress } from '../process/progress.js';
import { DEPENDENCIES, type Dependency, type DependencyName } from './dependency-table.js';
import { type DependencyState, inspectDependency, isAtLeast } from './inspect-dependency.js';
import { findPackageManager, type PackageManager } from './package-manager.js';
import { tryReadText } from '../../runtime/process/try-read.js';

export interface DependencyPlan {
  readonly packages: readonly string[];
  /** The version of each of those packages. */
  readonly versions?: ReadonlyMap<string, string>;
  /** One line each, including the fix. */
  readonly problems: readonly string[];
}

/** The parts of a machine that a plan depends on. */
export interface Software {
  readonly manager: PackageManager | undefined;
  readonly inspect: (name: DependencyName) => DependencyState;
}

export const localSoftware = (): Software => ({ manager: findPackageManager(), inspect: inspectDependency });

type Candidates = ReadonlyMap<string, string>;

/**
 * Asks the package manager only if something is missing or unusable, and refreshes its lists only if they offer no
 * solution. An unusable program is never replaced, because something else may depend on it.
 */
export async function planDependencies(
  names: readonly DependencyName[],
  progress: Progress,
  software: Software = localSoftware(),
): Promise<DependencyPlan> {
  const { manager, inspect } = software;
  const isNew = (name: DependencyName) => names.includes(name) && inspect(name).kind === 'missing';
  const companions: readonly DependencyName[] = isNew('docker')
    ? ['dockerClient', 'buildx', ...runtimeCompanions()]
    : isNew('containerd')
      ? runtimeCompanions()
      : [];
  const lacking = [...names, ...companions].filter((one) => inspect(one).kind !== 'usable');
  if (!manager || lacking.length === 0) return decide(lacking, new Map(), software);
  const wanted = lacking.flatMap((name) => DEPENDENCIES[name].packages[manager.tool]);
  const attempt = async () => decide(lacking, await manager.candidates(wanted), software);
  try {
    let plan = await progress.step(`Looking up packages with ${manager.tool}`, attempt);
    if (plan.problems.length > 0) plan = await manager.refresh(progress).then(attempt);
    const conflict = plan.packages.length > 0 ? await manager.findConflict(plan.packages) : undefined;
    if (conflict === undefined) return plan;
    const problem = `cannot install ${plan.packages.join(', ')} (${conflict}): install these programs yourself`;
    return { ...plan, problems: [...plan.problems, problem] };
  } catch (error) {
    const { problems } = decide(lacking, new Map(), { ...software, manager: undefined });
    const failure = `cannot look up packages (${(error as Error).message}): repair the repositories, or install the programs yourself`;
    return { packages: [], problems: problems.length > 0 ? [failure, ...problems] : [] };
  }
}

function decide(lacking: readonly DependencyName[], candidates: Candidates, software: Software): DependencyPlan {
  const [packages, problems]: [string[], string[]] = [[], []];
  for (const name of lacking) {
    const [dependency, state] = [DEPENDENCIES[name], software.inspect(name)];
    const offered = software.manager
      ? dependency.packages[software.manager.tool].filter((one) => candidates.has(one))
      : [];
    const suitable = offered.find((one) => isAtLeast(candidates.get(one)!, dependency.version?.min ?? '0'));
    if (suitable !== undefined && state.kind === 'missing') packages.push(suitable);
    else if (suitable !== undefined)
      problems.push(`${describe(dependency, state)}: run \`${software.manager!.tool} install ${suitable}\``);
    else if (!dependency.isOptional) {
      const versions = offered.map((one) => `${one} ${candidates.get(one)}`).join(' and ');
      const offer =
        software.manager && `, and ${software.manager.tool} offers ${versions ? `only ${versions}` : 'no package'}`;
      problems.push(`${describe(dependency, state)}${offer ?? ''}: ${otherwise(dependency)}`);
    }
  }
  return { packages: [...new Set(packages)], versions: candidates, problems };
}

function describe({ title, version }: Dependency, state: DependencyState): string {
  const needed = `${title}${version ? ` ${version.min} or newer` : ''} is required`;
  return `${needed}, but ${state.kind === 'unusable' ? state.reason : 'it is not installed'}`;
}

const otherwise = (dependency: Dependency): string => dependency.otherwise ?? `install ${dependency.title} on the PATH`;

/** Without apparmor_parser, a runtime starts no container on a kernel that has AppArmor enabled. */
function runtimeCompanions(): readonly DependencyName[] {
  const hasAppArmor = tryReadText('/sys/module/apparmor/parameters/enabled').startsWith('Y');
  return hasAppArmor ? ['caCertificates', 'apparmor'] : ['caCertificates'];
}

/** The command that installs a dependency on this machine, such as `dnf install iproute`. Runs no package manager. */
export function installCommand(name: DependencyName, manager = findPackageManager()): string {
  const dependency = DEPENDENCIES[name];
  return manager ? `${manager.tool} install ${dependency.packages[manager.tool][0]}` : otherwise(dependency);
}

/** Returns the cause and the fix, or undefined if the dependency is usable. Runs no package manager. */
export function dependencyProblem(
  name: DependencyName,
  { manager, inspect }: Software = localSoftware(),
): { readonly cause: string; readonly fix: string } | undefined {
  const [dependency, state] = [DEPENDENCIES[name], inspect(name)];
  if (state.kind === 'usable') return undefined;
  const fix = state.kind === 'missing' ? installCommand(name, manager) : otherwise(dependency);
  return { cause: describe(dependency, state), fix };
}
