/** `troupe backup verify`: restores into scratch space, and compares checksums. Writes nothing to the target. */
import { execFileSync } from 'node:child_process';
import { existsSync, rmSync, statfsSync } from 'node:fs';
import path from 'node:path';
import { ResticError } from '../../../features/backups/restic/restic-error.js';
import { LAYOUT } from '../../../features/backups/target/snapshot-index.js';
import { verifyBackup } from '../../../fleet/backup/backup-file.js';
import { fillMemoryDirectory } from '../../../fleet/backup/memory-directory.js';
import { createPrivateDirectory } from '../../../fleet/backup/private-directory.js';
import { type ClaimBackup, summarizeBackup } from '../../../schemas/backups/claim-backup.js';
import { type InventoryItem, isAtRisk, labelOf, takeInventory } from '../../../schemas/backups/inventory.js';
import { keyOfObject, splitKey } from '../../../schemas/meta/object.js';
import { formatBytes } from '../../../schemas/text/format-bytes.js';
import { stderr, stdout } from '../../../server/process/terminal.js';
import { ClusterSnapshot } from '../../../features/backups/client/target/cluster-snapshot.js';
import { countItems } from '../../../features/backups/client/cluster/describe-gaps.js';
import {
  type OpenTarget,
  openTarget,
  type TargetOptions,
} from '../../../features/backups/client/target/open-target.js';
import { identityOfHostPath } from '../../../features/backups/client/cluster/read-backups.js';
import { readSource } from '../../../features/backups/client/cluster/read-inventory.js';

interface VerifyOptions extends TargetOptions {
  readonly namespace?: string;
  readonly scratch: string;
}

export async function verify(options: VerifyOptions): Promise<void> {
  const scratch = createPrivateDirectory(path.resolve(options.scratch, 'troupe-verify'));
  // One level down, so that no restored mode can open the private directory.
  const directory = path.join(scratch, 'restored');
  try {
    const target = await openTarget(options);
    const snapshot = await ClusterSnapshot.open(target.cluster, options);
    stderr.line(
      `Verifying the backup from ${snapshot.time} in ${scratch}. Ctrl-C stops this and removes the directory.`,
    );
    const { claims, items } = await verifyCluster(snapshot, target.id, options.namespace);
    await target.cluster.check({ readsData: true });
    stdout.line("ok      the cluster's objects and keys");
    const failed: string[] = [];
    for (const [key, backup] of claims) {
      remove(directory);
      const [verdict, text] = await verifyClaim(target, key, backup, directory).catch((error: Error) => {
        if (error instanceof ResticError && error.reason === 'unreachable') throw error;
        return ['FAILED', error.message] as const;
      });
      const item = items.find(({ namespace, record }) => `${namespace}/${record}` === key);
      const label = item ? labelOf(item) : key;
      if (verdict === 'FAILED') failed.push(label);
      stdout.line(`${verdict.padEnd(8)}${label}: ${text}`);
    }
    for (const item of items.filter(({ namespace, record }) => !claims.has(`${namespace}/${record}`)))
      stdout.line(`${'none'.padEnd(8)}${labelOf(item)}: no snapshot: ${item.message}`);
    if (failed.length > 0)
      throw new Error(`the backup from ${snapshot.time} failed verification: ${failed.join(', ')}`);
    const gaps = items.filter(isAtRisk).length;
    const lack = gaps > 0 ? `, but lacks ${countItems(gaps)} that workloads need: see \`troupe backup list\`` : '';
    stdout.line(`The backup from ${snapshot.time} is intact${lack}.`);
  } finally {
    remove(scratch);
  }
}

interface Contents {
  /** By the key of the VolumeBackup. Includes host paths, and deleted claims, which can still be restored. */
  readonly claims: ReadonlyMap<string, ClaimBackup>;
  readonly items: readonly InventoryItem[];
}

async function verifyCluster(snapshot: ClusterSnapshot, targetId: string, only: string | undefined): Promise<Contents> {
  const filesIn = (parent: string): string => path.join(parent, 'restored');
  const memory = await fillMemoryDirectory(snapshot.listed.bytes, (parent) => snapshot.download(filesIn(parent)));
  try {
    await verifyBackup(path.join(filesIn(memory), LAYOUT.backup));
    return readContents(filesIn(memory), targetId, only);
  } finally {
    remove(memory);
  }
}

function readContents(directory: string, targetId: string, only: string | undefined): Contents {
  const source = readSource(directory, targetId, only);
  const existing = new Map(source.claims.map((claim) => [keyOfObject(claim), claim.metadata]));
  const records = new Map(source.records.map((record) => [keyOfObject(record), record.status]));
  const claims = new Map<string, ClaimBackup>();
  for (const key of [...existing.keys(), ...records.keys()].sort()) {
    const identity = existing.get(key) ?? identityOfHostPath(splitKey(key).name, records.get(key));
    claims.set(key, summarizeBackup(identity, records.get(key), targetId));
  }
  return { claims, items: takeInventory(source) };
}

export async function verifyClaim(
  target: OpenTarget,
  key: string,
  { state, message, snapshots }: ClaimBackup,
  directory: string,
): Promise<[verdict: string, text: string]> {
  const last = snapshots.at(-1);
  if (!last) return [state === 'Failed' ? 'FAILED' : 'none', `no snapshot: ${message}`];
  const { bavail, bsize } = statfsSync(path.dirname(directory));
  if (bavail * bsize < last.bytes)
    throw new Error(`not verified: it needs ${formatBytes(last.bytes)}. Choose a larger disk with --scratch`);
  stderr.line(`  Restoring ${key}`);
  await target
    .open(last.repository)
    .restore(last.id, directory)
    .catch((error: unknown) => {
      if (state !== 'Deleted' || !(error instanceof ResticError && error.reason === 'missing')) throw error;
      const { namespace, name } = splitKey(key);
      throw new Error(
        `the claim was deleted, and its snapshots are gone from the target. If that is intended, run \`kubectl delete volumebackup ${name} -n ${namespace}\` and a new backup`,
      );
    });
  stderr.line(`  Reading all snapshots of ${key}`);
  const stored = new Set<string>();
  for (const repository of new Set(snapshots.map((one) => one.repository))) {
    await target.open(repository).check({ readsData: true });
    for (const { id } of await target.open(repository).snapshots()) stored.add(id);
  }
  const found = `${formatBytes(last.bytes)} from ${last.time}`;
  if (state === 'Failed') return ['FAILED', `${found} are intact, but a later backup failed: ${message}`];
  const text = message ? `${found} (${message})` : found;
  // Not a failure: an older or restored catalog lists snapshots that have expired since.
  const gone = snapshots.filter(({ id }) => !stored.has(id)).map(({ time }) => time);
  return gone.length > 0
    ? ['warning', `${text}, but these earlier snapshots have expired or were deleted: ${gone.join(', ')}`]
    : ['ok', text];
}

/** A volume may have read-only directories. `chmod -R` follows no links. */
function remove(directory: string): void {
  if (process.getuid?.() !== 0 && existsSync(directory)) execFileSync('chmod', ['-R', 'u+rwX', directory]);
  rmSync(directory, { recursive: true, force: true });
}
