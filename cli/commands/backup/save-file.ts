/** `troupe backup FILE`. */
import { statSync } from 'node:fs';
import path from 'node:path';
import type { LocalCluster } from '../../../features/backups/cluster/local-cluster.js';
import { backup, type ChooseKeys, storeKeyOf } from '../../../fleet/backup/backup.js';
import { FleetDirectory } from '../../../fleet/state/fleet-directory.js';
import { nearestWord } from '../../../schemas/nearest-word.js';
import { displayPath } from '../../../server/process/command-line.js';
import { Progress } from '../../../server/process/progress.js';
import { copyCluster } from '../../store-copy/copy-cluster.js';
import { type OwnClusterOptions, requireOwnCluster } from '../../cluster/own-cluster.js';
import { findUserKeys } from '../../../fleet/backup/user-keys.js';

/** The commands that other backup tools have. */
const GUESSED = [
  'check',
  'create',
  'describe',
  'fetch',
  'forget',
  'get',
  'help',
  'init',
  'ls',
  'pause',
  'prune',
  'remove',
  'restore',
  'rm',
  'run',
  'show',
  'start',
  'status',
  'stop',
];

/** A word that is near a shorter one, as `shop` is near `show`, is more likely a name than a slip. */
const LONG_GUESSED = GUESSED.filter((word) => word.length > 5);

/** Throws if the name may be a mistyped command, which would write all secrets to a file. */
export function checkFileName(name: string, commands: readonly string[]): void {
  const word = name.toLowerCase();
  if (!/^[a-z-]+$/.test(word)) return;
  const meant = nearestWord(word, commands);
  if (!meant && !GUESSED.includes(word) && !nearestWord(word, LONG_GUESSED)) return;
  throw new Error(
    `"${name}" is not a command: see \`troupe backup ${meant ?? '--help'}\`, or write ./${name} for a file of that name`,
  );
}

export const nameCluster = ({ data, fleet }: LocalCluster): string =>
  fleet ? new FleetDirectory(fleet).read().cluster : displayPath(data);

export async function saveFile(name: string, options: OwnClusterOptions): Promise<void> {
  const [cluster, file, progress] = [requireOwnCluster(options), path.resolve(name), new Progress()];
  const warn = (line: string): void => progress.print(`Warning: ${line}`);
  // The store key alone is no such key, because nobody was told to keep it.
  const chooseKeys: ChooseKeys = async (metadata, storeFile) => {
    const kept = await findUserKeys(metadata, storeFile, cluster.fleet, warn);
    return kept.length > 0 ? [...kept, ...storeKeyOf(metadata)] : [];
  };
  const keys = await progress.step('Copying the store', () => backup(file, copyCluster(cluster), warn, chooseKeys));
  const protection =
    keys.length > 0
      ? `The file is encrypted: to restore it elsewhere, you need ${[...new Set(keys.map(({ source }) => source))].join(' or ')}.`
      : "The file contains all of the cluster's secrets: store it securely.";
  progress.print(
    `Backed up cluster ${nameCluster(cluster)} to ${file} (${Math.ceil(statSync(file).size / 1e6)} MB). ${protection} Pod volumes are not included; \`troupe backup enable\` covers them.`,
  );
}
