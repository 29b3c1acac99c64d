/** `troupe backup list --all` and `--recovery-file`. */
import type { ObjectsSnapshot } from '../../../schemas/backups/backup-policy.js';
import { shortId } from '../../../schemas/backups/snapshot-order.js';
import { formatBytes } from '../../../schemas/text/format-bytes.js';
import { commandText } from '../../../server/process/command-line.js';
import { stderr, stdout } from '../../../server/process/terminal.js';
import { columnsOf } from '../../../server/process/table.js';
import type { ListOptions } from '../../../features/backups/client/target/list-snapshots.js';
import { openTarget, type TargetOptions } from '../../../features/backups/client/target/open-target.js';
import { parseClaim } from '../../../features/backups/client/cluster/parse-claim.js';
import {
  readTargetContents,
  type SnapshotState,
  type TargetContents,
} from '../../../features/backups/client/target/target-contents.js';

const NOTES: Readonly<Record<SnapshotState, string>> = {
  Current: '',
  ClaimDeleted: 'the claim was deleted',
  NamespaceDeleted: 'the namespace was deleted',
  EarlierClaim: 'of an earlier claim with this name',
  Unlisted: 'of a move, or of a run that the last backup does not know',
};

export async function listTarget(key: string | undefined, options: ListOptions & TargetOptions): Promise<void> {
  const contents = await readTargetContents(await openTarget(options), scopeOf(key, options.namespace));
  if (options.output) stdout.json(contents);
  else
    stdout.lines([
      `Target: ${contents.target}`,
      '',
      ...describeCluster(contents),
      '',
      ...describeVolumes(contents),
      '',
      ...hints(),
    ]);
  stderr.lines(contents.warnings.map((line) => `Warning: ${line}.`));
  const [first, ...others] = contents.errors;
  stderr.lines(others);
  if (first !== undefined) throw new Error(`the list is incomplete: ${first}`);
}

function scopeOf(key: string | undefined, namespace: string | undefined): string[] {
  if (key === undefined) return namespace === undefined ? [] : [namespace];
  const claim = parseClaim(key);
  return [claim.namespace, claim.name];
}

function describeCluster({ cluster }: TargetContents): string[] {
  if (cluster.length === 0) return ['No snapshot of the cluster was found.'];
  const rows = cluster.map((one) => [shortId(one), one.time, formatBytes(one.bytes), noteOf(one)]);
  return [
    "The cluster's objects and keys, in the order in which they were saved:",
    ...columnsOf([['ID', 'TIME', 'SIZE', 'NOTE'], ...rows]),
  ];
}

function noteOf({ namespace, lastOf }: ObjectsSnapshot): string {
  const notes = [
    lastOf && `the last one with namespace ${lastOf.map(({ name }) => name).join(', ')}`,
    namespace && `made by a backup of namespace ${namespace}`,
  ];
  return notes.filter(Boolean).join('; ');
}

function describeVolumes({ claims }: TargetContents): string[] {
  if (claims.length === 0) return ['No snapshot of a volume was found.'];
  const rows = claims.flatMap(({ namespace, claim, snapshots }) =>
    snapshots.map((one) => [
      `${namespace}/${claim}`,
      shortId(one),
      one.time,
      formatBytes(one.bytes),
      [one.hostPath, NOTES[one.state]].filter(Boolean).join('; '),
    ]),
  );
  return ['Volumes:', ...columnsOf([['CLAIM', 'ID', 'TIME', 'SIZE', 'NOTE'], ...rows])];
}

const hints = (): string[] =>
  columnsOf([
    ['To restore the cluster:', commandText('restore', '--recovery-file FILE --snapshot ID')],
    ['To restore a namespace:', commandText('restore', '--namespace NAME --snapshot ID')],
    ['To restore a volume:', commandText('volume', 'restore NAMESPACE/CLAIM --from ID')],
  ]);
