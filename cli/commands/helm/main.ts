/** `troupe helm`: replaces this process with Helm, which so gets the terminal, the signals and the exit code. */
import path from 'node:path';
import { Command } from 'commander';
import { type FoundCluster, findCluster, requireDefaultDirectory } from '../../../client/find-cluster.js';
import { assertSelfContained } from '../../../client/kubeconfig/assert-self-contained.js';
import { loadClustersAndUsers } from '../../../client/kubeconfig/load-kubeconfig.js';
import { isNamedKubeconfig, requireKubeconfig } from '../../../client/kubeconfig-files.js';
import { findHelm, HELM } from '../../../features/helm/runner/find-helm.js';
import { fetchedDirectory, type FoundProgram } from '../../../server/dependencies/find-program.js';
import { commandStart } from '../../../server/process/command-line.js';
import { Progress } from '../../../server/process/progress.js';
import { confirm, isInteractive } from '../../../server/process/prompt.js';
import { prepareConnectionErrors } from '../../cluster/prepare-errors.js';
import { checkNpmFlags } from '../../flags/npm-flags.js';
import { type HelmInvocation, needsKubeconfig, splitArguments } from './split-arguments.js';

/** Without one of these, Helm would change another release or change it in another way. */
const GUARDED_FLAGS = '--namespace --dry-run --values --set --kubeconfig --kube-context --keep-history --data';

/** Returns only after `--fetch` without a Helm command. Throws a one-line Error if Helm cannot be started. */
export async function runHelm(words: readonly string[]): Promise<void> {
  const guarded = GUARDED_FLAGS.split(' ').reduce((command, flag) => command.option(flag), new Command('helm'));
  const lost = checkNpmFlags(guarded, process.env, commandStart(''));
  if (lost !== undefined) throw new Error(lost);
  const invocation = splitArguments(words);
  const { args, fetch, helm } = invocation;
  if (fetch && helm !== undefined) throw new Error('--fetch and --helm cannot be used together');
  const files = await chooseKubeconfigs(invocation);
  const KUBECONFIG = files.map((file) => path.resolve(file)).join(path.delimiter);
  const found = fetch ? await download() : await findOrOffer(invocation);
  if (fetch && args.length === 0) return;
  // npm runs scripts in the package's directory, but paths of charts and values are relative to the user's.
  if (process.env['npm_lifecycle_event'] === 'troupe') process.chdir(process.env['INIT_CWD'] ?? '.');
  process.execve!(found.path, [found.path, ...args], { ...process.env, KUBECONFIG });
}

/** Helm runs a kubeconfig's plugins itself, and its flags may select any context. */
async function chooseKubeconfigs(invocation: HelmInvocation): Promise<readonly string[]> {
  const found = await chooseCluster(invocation);
  if (!isNamedKubeconfig(found, {})) assertSelfContained(loadClustersAndUsers(found.kubeconfigs));
  return found.kubeconfigs;
}

/** Names a file even if there is no cluster, so that Helm never falls back to the one in ~/.kube/config. */
async function chooseCluster({ data, args }: HelmInvocation): Promise<FoundCluster> {
  if (!needsKubeconfig(args)) return findCluster({ data }) ?? findCluster({ data: requireDefaultDirectory() })!;
  await prepareConnectionErrors({ data });
  return requireKubeconfig({ data });
}

async function findOrOffer({ helm, yes }: HelmInvocation): Promise<FoundProgram> {
  const found = await findHelm(helm);
  if ('path' in found) return found;
  if (helm !== undefined || !(yes || isInteractive())) throw new Error(found.reason);
  const { HELM_VERSION, helmArchiveUrl } = await import('../../../features/helm/runner/fetch-helm.js');
  const question = `Helm 4 is not installed. Download Helm ${HELM_VERSION} from ${helmArchiveUrl().origin} to ${fetchedDirectory(HELM)}?`;
  if (!yes && !(await confirm(question, true))) throw new Error(found.reason);
  return download();
}

async function download(): Promise<FoundProgram> {
  const progress = new Progress();
  const { fetchHelm } = await import('../../../features/helm/runner/fetch-helm.js');
  const found = await fetchHelm(fetchedDirectory(HELM), progress);
  progress.print(`Installed Helm ${found.version} as ${found.path}.`);
  return found;
}
