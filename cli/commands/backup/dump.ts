/** `troupe backup dump`. */
import { withClient } from '../../../client/with-client.js';
import { summarizeBackup } from '../../../schemas/backups/claim-backup.js';
import { findById } from '../../../schemas/backups/snapshot-order.js';
import { findSnapshot, preferDumps, type VolumeSnapshot } from '../../../schemas/backups/volume-backup.js';
import { parseTime } from '../../../schemas/meta/time.js';
import { stderr } from '../../../server/process/terminal.js';
import {
  backupsOfNamespace,
  type OpenTarget,
  openTarget,
  recordsIn,
  type TargetOptions,
} from '../../../features/backups/client/target/open-target.js';
import { parseClaim } from '../../../features/backups/client/cluster/parse-claim.js';
import { readBackups } from '../../../features/backups/client/cluster/read-backups.js';
import { readClaimSnapshots } from '../../../features/backups/client/target/target-claims.js';

export async function dump(key: string, options: TargetOptions): Promise<void> {
  const claim = parseClaim(key);
  if (process.stdout.isTTY) throw new Error('a dump is not written to a terminal: redirect it to a file or a pipe');
  const target = await openTarget(options);
  const { snapshot, newest } = await chooseSnapshot(target, claim, options);
  if (!snapshot)
    throw new Error(
      `claim ${key} has no ${describeChoice(options)}: \`troupe backup list ${key}\` with --all or --recovery-file shows what the target has`,
    );
  const isDump = snapshot.method === 'Command';
  stderr.line(`Writing ${isDump ? 'the dump' : 'a tar archive'} of ${key} from ${snapshot.time}.`);
  if (newest && newest.id !== snapshot.id)
    stderr.line(
      `Warning: it lacks later changes. The backup from ${newest.time} has them as files: pass --snapshot ${newest.id.slice(0, 8)}, or run \`troupe volume restore\`.`,
    );
  await target.open(snapshot.repository).dump(snapshot.id, isDump ? '/dump' : '/', process.stdout);
}

function describeChoice({ at, snapshot }: TargetOptions): string {
  if (snapshot !== undefined) return `snapshot ${snapshot}`;
  return at === undefined ? 'backup' : `backup from ${at} or earlier`;
}

interface Choice {
  readonly snapshot: VolumeSnapshot | undefined;
  /** It has files instead of a dump if no pod ran during that backup. */
  readonly newest?: VolumeSnapshot | undefined;
}

const chooseAmong = (snapshots: readonly VolumeSnapshot[], atMs: number | undefined): Choice => ({
  snapshot: findSnapshot(preferDumps(snapshots), atMs),
  newest: findSnapshot(snapshots, atMs),
});

async function chooseSnapshot(
  target: OpenTarget,
  { namespace, name }: { namespace: string; name: string },
  options: TargetOptions,
): Promise<Choice> {
  if (options.snapshot !== undefined)
    return { snapshot: findById(await readClaimSnapshots(target, { namespace, name }), options.snapshot) };
  const atMs = options.at === undefined ? undefined : parseTime(options.at);
  if (options.recoveryFile === undefined) {
    const { claims } = await withClient(options, (client) => readBackups(client, namespace));
    return chooseAmong(claims.find(({ claim }) => claim === name)?.snapshots ?? [], atMs);
  }
  // Not limited to `at`, because a claim's snapshot is older than the first one of the cluster that lists it.
  for await (const { objects } of backupsOfNamespace(target, namespace)) {
    const { snapshots } = summarizeBackup(undefined, recordsIn(objects).get(name), target.id);
    const choice = chooseAmong(snapshots, atMs);
    if (choice.snapshot) return choice;
  }
  return { snapshot: undefined };
}
