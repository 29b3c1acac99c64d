/** Checks the versions of the programs that Troupe runs on this machine. */
import { bad, type Finding, warn } from '../../../schemas/findings/finding.js';
import {
  CONTAINERD_PROGRAMS,
  DEPENDENCIES,
  type DependencyName,
} from '../../../server/dependencies/dependency-table.js';
import { dependencyProblem, localSoftware, type Software } from '../../../server/dependencies/plan-dependencies.js';
import { readPersistedMachine } from '../../../server/node/persisted-machine.js';

/** Needed only for some features, whose first use reports that they are missing. */
const ON_DEMAND: readonly DependencyName[] = ['haproxy', 'nft'];

/** The programs of the runtime that Troupe starts for this directory's node. Uninstalling Docker may remove them too. */
export const runtimeProgramsOf = (dataDirectory: string): readonly DependencyName[] =>
  readPersistedMachine(dataDirectory)?.runtime === 'containerd' ? CONTAINERD_PROGRAMS : [];

/** Reports each `required` program that is not usable, and each other one that is installed but too old. */
export function dependencyFindings(
  required: readonly DependencyName[],
  software: Software = localSoftware(),
): Finding[] {
  const others = ON_DEMAND.filter((name) => software.inspect(name).kind === 'unusable');
  return [...new Set([...required, ...others])].flatMap((name) => {
    const problem = dependencyProblem(name, software);
    const report = required.includes(name) ? bad : warn;
    return problem ? [report(DEPENDENCIES[name].title, problem.cause, problem.fix)] : [];
  });
}
