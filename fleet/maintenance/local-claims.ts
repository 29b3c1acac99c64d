/** Finds the claims whose data exists only on certain machines, for the commands that would strand or destroy it. */
import { type ClusterClient, ServerError } from '../../client/cluster-client.js';
import { type MachineRecord, nodesOf } from '../../schemas/fleet/machine-record.js';
import { directoryOfVolume } from '../../schemas/kinds/storage/directory-volumes.js';
import { isReachable } from '../../schemas/meta/node-terms.js';
import type { Node, PersistentVolume } from '../../schemas/meta/object.js';
import { Progress } from '../../server/process/progress.js';
import { confirm, isInteractive } from '../../server/process/prompt.js';
import { commandLine, followUpLine } from '../../server/process/command-line.js';

export interface AbandonOptions {
  readonly abandonVolumes?: boolean;
  readonly dryRun?: boolean;
}

/** Returns `namespace/name` for built-in volumes on these nodes, and for other volumes that only they can reach. */
export async function readLocalClaims(names: readonly string[], client: ClusterClient): Promise<string[]> {
  const volumes = await client.list<PersistentVolume>('/api/v1/persistentvolumes');
  const nodes = await client.list<Node>('/api/v1/nodes');
  const isLocal = (volume: PersistentVolume): boolean => {
    const directory = directoryOfVolume(volume);
    if (directory) return directory.nodes.some((name) => names.includes(name));
    const terms = volume.spec.nodeAffinity?.required?.nodeSelectorTerms;
    const able = nodes.filter(({ metadata: { labels = {} } }) => terms && isReachable(terms, { labels }));
    return able.length > 0 && able.every(({ metadata }) => names.includes(metadata.name));
  };
  const claims = volumes.filter(isLocal).flatMap(({ spec }) => spec.claimRef ?? []);
  return claims.map(({ namespace, name }) => `${namespace}/${name}`).sort();
}

/** Prints the machine's claims and what happens to them. Returns false only if it is known to have none. */
export async function warnOfLocalClaims(
  machine: MachineRecord,
  client: ClusterClient,
  effect: string,
): Promise<boolean> {
  const progress = new Progress();
  try {
    const claims = await readLocalClaims(nodesOf(machine), client);
    if (claims.length === 0) return false;
    progress.print(
      `Warning: ${machine.name} has the only copy of these PersistentVolumeClaims: ${claims.join(', ')}. ${effect}.`,
    );
  } catch (error) {
    // A role that manages machines need not include volumes.
    if (!(error instanceof ServerError) || error.status.code !== 403) throw error;
    progress.print(
      `Warning: cannot tell which claims have their only copy on ${machine.name}: ${error.status.message}`,
    );
  }
  return true;
}

/** Returns whether to take the machine out of the cluster. Asks only on a terminal. */
export async function confirmAbandon(
  machine: MachineRecord,
  client: ClusterClient,
  { abandonVolumes, dryRun }: AbandonOptions,
): Promise<boolean> {
  const move = followUpLine('machines', ['drain', machine.name, '--move-volumes']);
  const effect = `Their data is not moved, their pods cannot run without it, and a reset of the machine deletes its built-in volumes. Move them first with \`${move}\`, or if the machine is lost, use \`${commandLine('volume', ['restore', '--node'])}\` afterwards`;
  const mustAsk = (await warnOfLocalClaims(machine, client, effect)) && !abandonVolumes && isInteractive();
  if (!dryRun && (!mustAsk || (await confirm('Abandon these volumes?', false)))) return true;
  new Progress().print(`No changes were made${dryRun ? ' (--dry-run)' : ''}.`);
  return false;
}
