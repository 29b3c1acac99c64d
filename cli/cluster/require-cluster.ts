/** Refuses a cluster on which a command cannot or must not act. Each function throws one line that names it. */
import { existsSync } from 'node:fs';
import {
  type ClusterFlags,
  type FoundCluster,
  findCluster,
  findUsualCluster,
  type Place,
} from '../../client/find-cluster.js';
import { shellWord } from '../../schemas/text/shell-word.js';
import { readLayout } from '../../server/distributed/layout.js';
import { commandLine, displayPath } from '../../server/process/command-line.js';
import { stderr } from '../../server/process/terminal.js';
import { adviseOnMissingCluster, describeCluster, withRunningClusters } from './describe-clusters.js';

/** Whether the cluster's files are on this machine. */
export const isLocal = ({ data, fleet }: FoundCluster): boolean => (data ?? fleet) !== undefined;

const isMissing = (found: FoundCluster): boolean =>
  !isLocal(found) && !found.kubeconfigs.some((file) => existsSync(file));

/** For a command that needs the cluster's files, and not only its API. */
export function requireLocal(found: FoundCluster | undefined): FoundCluster {
  if (!found) throw new Error(`no cluster found: ${adviseOnMissingCluster()}`);
  if (isLocal(found)) {
    warnOfOtherCluster(found);
    return found;
  }
  if (isMissing(found))
    throw new Error(`kubeconfig ${found.kubeconfigs.join(', ')} not found: ${adviseOnMissingCluster()}`);
  const fix = "run it on the cluster's machine, with --data DIR or without KUBECONFIG";
  throw new Error(withRunningClusters(`found ${describeCluster(found)}, but this command needs its files: ${fix}`));
}

/** Commands that work on a machine's files look in other places first, and may then disagree with the rest. */
export function warnOfOtherCluster(found: FoundCluster): void {
  const usual = findUsualCluster();
  if (found.place === 'flag' || !usual || !isLocal(usual)) return;
  if (usual.data === found.data && usual.fleet === found.fleet) return;
  const selector = usual.place === 'KUBECONFIG' ? 'KUBECONFIG' : 'this directory';
  stderr.line(
    `Warning: this acts on ${describeCluster(found)}, although ${selector} selects ${describeCluster(usual)}. Use --data DIR to choose.`,
  );
}

/** For a command that deletes or replaces data. Only a flag, or one of the `places`, may have selected the cluster. */
export function refuseElsewhere(flags: ClusterFlags, places: readonly Place[]): void {
  const found = findCluster(flags, places);
  if (!found || found.place === 'flag' || places.includes(found.place)) return;
  const flag =
    found.data === undefined
      ? `--kubeconfig ${shellWord(found.kubeconfigs[0]!)}`
      : `--data ${shellWord(displayPath(found.data))}`;
  throw new Error(
    `found ${describeCluster(found)}, but this command deletes data, so you must name the cluster: add ${flag}; nothing was changed`,
  );
}

/** `lacks` continues the sentence, as in "has no backups". */
export function assertNotDistributed(data: string, lacks: string): void {
  if (!readLayout(data)) return;
  throw new Error(
    `the cluster in ${displayPath(data)} was created with --hosts, which is for trying and testing, and ${lacks}: use a cluster without that flag, or a fleet`,
  );
}

/** For a command that applies only to a fleet. `instead` tells the user of `troupe up` what to do. */
export function requireFleet(flags: ClusterFlags, instead?: string): void {
  if (findCluster({ data: flags.data, fleet: flags.fleet }, ['fleet'])?.fleet !== undefined) return;
  const found = findCluster(flags);
  if (!found || isMissing(found))
    throw new Error(
      withRunningClusters(`no cluster found: this command needs a fleet, which \`${commandLine('init')}\` creates`),
    );
  const convert = (data: string): string =>
    readLayout(data)
      ? `\`${commandLine('status')}\` lists this cluster's parts, and \`${commandLine('cluster')}\` adds and removes them`
      : `convert it with \`${commandLine('init', ['--from', displayPath(data)])}\``;
  const fix = found.data === undefined ? 'run it on one of its machines' : (instead ?? convert(found.data));
  throw new Error(`found ${describeCluster(found)}, but this command needs a fleet on this machine: ${fix}`);
}
