/** Finds a usable HAProxy, or installs the distribution's package when an Ingress first needs it. */
import { installPackages } from '../dependencies/install-dependencies.js';
import {
  dependencyProblem,
  localSoftware,
  planDependencies,
  type Software,
} from '../dependencies/plan-dependencies.js';
import { Progress } from '../process/progress.js';
import { confirm, isInteractive } from '../process/prompt.js';

const MISSING = 'Ingresses are not served until HAProxy is installed';

/** The user is asked only once. */
let hasAsked = false;
/** Why the distribution's package cannot be used. */
let packageProblem: string | undefined;

export async function ensureHaproxy(
  assumeYes: boolean,
  software: Software = localSoftware(),
): Promise<{ readonly path: string } | { readonly reason: string }> {
  if (software.inspect('haproxy').kind === 'missing') await offerInstallation(assumeYes, software);
  const state = software.inspect('haproxy');
  if (state.kind === 'usable') return { path: state.path };
  const { cause, fix } = dependencyProblem('haproxy', software)!;
  if (state.kind === 'unusable') return { reason: `Ingresses are not served. ${cause}: ${fix}` };
  return { reason: packageProblem ? `Ingresses are not served. ${packageProblem}` : `${MISSING} (${fix})` };
}

async function offerInstallation(assumeYes: boolean, software: Software): Promise<void> {
  if (hasAsked || process.getuid?.() !== 0 || !software.manager) return;
  hasAsked = true;
  const question = `Serving Ingresses requires HAProxy. Install the package haproxy with ${software.manager.tool}?`;
  if (!assumeYes && !(isInteractive() && (await confirm(question, true)))) return;
  const progress = new Progress();
  const { packages, problems } = await planDependencies(['haproxy'], progress, software);
  [packageProblem] = problems;
  if (problems.length === 0) await installPackages(packages, progress);
}
