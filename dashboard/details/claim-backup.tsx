/** A claim's last backup, or why it has none: a column of the list, and a section of the details. */
import type { ReactElement } from 'react';
import { BACKUP_GROUP } from '../../schemas/backups/backup-policy.js';
import { type ClaimBackup, summarizeBackup } from '../../schemas/backups/claim-backup.js';
import type { VolumeBackup } from '../../schemas/backups/volume-backup.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import { formatBytes } from '../../schemas/text/format-bytes.js';
import type { WindowRow } from '../../schemas/windows/window.js';
import { useBundledList } from '../data/use-bundled-list.js';
import { type Kind, useKind } from '../data/use-discovery.js';
import { Age } from '../ui/age.js';
import { Facts } from '../ui/facts.js';
import { Status, type Tone } from '../ui/status.js';
import { Text, visibleText } from '../ui/text.js';
import type { VirtualColumn } from '../ui/virtual-table.js';
import { Section } from './section.js';

type FindBackup = (claim: Pick<WindowRow, 'namespace' | 'name' | 'uid'>) => ClaimBackup | undefined;

/** A backup is never green: whether it is recent enough depends on a schedule that only administrators can read. */
const STATES: Record<ClaimBackup['state'], readonly [string, Tone]> = {
  BackedUp: ['Backed up', 'neutral'],
  Failed: ['Failed', 'error'],
  Skipped: ['Skipped', 'neutral'],
  NotCovered: ['Not covered', 'warning'],
  NoBackup: ['None', 'warning'],
  Deleted: ['Deleted', 'neutral'],
};

/** The result is undefined while a claim's record is unknown. */
function useBackups(isWanted: boolean, namespaces: readonly string[] | undefined): FindBackup {
  const kind = useKind(isWanted ? `volumebackups.${BACKUP_GROUP}` : undefined);
  const { data } = useBundledList<VolumeBackup>(kind.data, { namespaces, limit: 1_000 });
  return (claim) => {
    const record = data?.items.find(
      ({ metadata }) => metadata.name === claim.name && metadata.namespace === claim.namespace,
    );
    return record || data?.isTruncated === false ? summarizeBackup(claim, record?.status) : undefined;
  };
}

function BackupCell({ backup }: { backup: ClaimBackup | undefined }): ReactElement {
  if (!backup) return <span className="muted">–</span>;
  const { state, last, message = '' } = backup;
  if (state === 'BackedUp') return <Age time={last?.time} ago />;
  const [label, tone] = STATES[state];
  return (
    <Status tone={tone}>
      <span title={visibleText(message)}>
        <Text>{`${label}: ${message}`}</Text>
      </span>
    </Status>
  );
}

/** Undefined for other kinds than claims. */
export function useBackupColumn(
  { type }: Kind,
  namespaces: readonly string[] | undefined,
): VirtualColumn<WindowRow> | undefined {
  const isWanted = type === 'persistentvolumeclaims';
  const find = useBackups(isWanted, namespaces);
  const cell = (row: WindowRow) => <BackupCell backup={find(row)} />;
  return isWanted ? { id: 'backup', header: 'Last backup', widthPx: 300, isUnsortable: true, cell } : undefined;
}

export function BackupSection({ claim: { metadata } }: { claim: KubeObject }): ReactElement | null {
  const backup = useBackups(true, [metadata.namespace ?? ''])(metadata);
  if (!backup) return null;
  const { state, message, last, snapshots } = backup;
  const [label, tone] = STATES[state];
  return (
    <Section title="Backup" aside={<Status tone={tone}>{label}</Status>}>
      <Facts
        items={[
          ['Reason', message],
          ['Last success', last && <Age time={last.time} ago />],
          ['Method', last?.method],
          ['Pause', last?.pauseMs !== undefined && `${Math.round(last.pauseMs)} ms`],
          ['Size', last && formatBytes(last.bytes)],
          ['Snapshots', snapshots.length],
        ]}
      />
    </Section>
  );
}
