/** Warns of a service's backup settings that would have no effect. */
import { BACKUP_COMMAND, BACKUP_METHOD } from '../../schemas/backups/volume-backup.js';
import type { PlannedService } from './placement.js';

/** The stack does not know the annotations of an external claim. */
const mayBeDumped = ({ mounts }: PlannedService): boolean =>
  [...mounts.values()].some(
    ({ volume, object }) =>
      volume.persistentVolumeClaim && (!object || object.metadata.annotations?.[BACKUP_METHOD] === 'Command'),
  );

export function warnOfBackupLabels(planned: PlannedService): void {
  const { service, notices, at } = planned.scope;
  const hasBindMount = [...planned.mounts.values()].some(({ volume }) => volume.hostPath);
  for (const key of ['labels', 'annotations'] as const) {
    const { [BACKUP_METHOD]: method, [BACKUP_COMMAND]: command } = service[key] ?? {};
    if (method !== undefined && (method === 'Command' || !hasBindMount))
      notices.warn('backup-label', at(key, BACKUP_METHOD), "a volume's method belongs in the volume's labels");
    if (command !== undefined && !mayBeDumped(planned))
      notices.warn(
        'backup-label',
        at(key, BACKUP_COMMAND),
        `no volume of the service has the label ${BACKUP_METHOD}: Command`,
      );
  }
}
