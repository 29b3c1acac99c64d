/** Checks what the schemas of backup.troupe.dev cannot. */
import type { AdmissionAuthorizer } from '../../admission/permissions/process-authorizer.js';
import type { AdmissionPlugin } from '../../runtime/writes/admission-plugin.js';
import { BACKUP_GROUP, BACKUP_NAMESPACE, type BackupPolicySpec } from '../../schemas/backups/backup-policy.js';
import { type FieldError, ForbiddenError, InvalidError } from '../../schemas/errors.js';
import { parseSchedule } from '../../schemas/kinds/batch/cron-schedule.js';
import { findTimeZoneError } from '../../schemas/kinds/batch/time-zone.js';
import { invalid } from '../../schemas/meta/field-errors.js';

export const backupRules = (authorizer: AdmissionAuthorizer): AdmissionPlugin => ({
  name: 'BackupRules',
  handles: ({ definition, operation, subresource }) =>
    definition.group === BACKUP_GROUP && ['CREATE', 'UPDATE'].includes(operation) && subresource === '',
  async check({ object, oldObject, definition: { group, plural }, originator: { username, uid, groups, extra } }) {
    const { kind, metadata, spec } = object!;
    const { name, namespace } = metadata;
    const errors = kind === 'BackupPolicy' ? findScheduleErrors(spec) : [];
    if (spec?.allNamespaces && namespace !== BACKUP_NAMESPACE)
      errors.push(invalid('spec.allNamespaces', true, `is allowed only in the namespace ${BACKUP_NAMESPACE}`));
    if (errors.length > 0) throw new InvalidError({ group, kind, name }, errors);
    if (oldObject || !spec?.node) return;
    // Otherwise a user could fill the disks of nodes from which admission keeps their pods.
    const { allowed } = await authorizer.authorize({
      user: { name: username, uid, groups, extra },
      verb: 'update',
      group: '',
      version: 'v1',
      resource: 'persistentvolumes',
      subresource: undefined,
      namespace: undefined,
      name: undefined,
    });
    const reason = `User "${username}" must be allowed to update persistentvolumes to choose a volume's node`;
    if (!allowed) throw new ForbiddenError({ group, resource: plural, name }, reason);
  },
});

function findScheduleErrors({ schedule, timeZone }: BackupPolicySpec): FieldError[] {
  const zoneError = timeZone && findTimeZoneError(timeZone);
  if (zoneError) return [invalid('spec.timeZone', timeZone, zoneError)];
  const parsed = schedule.includes('TZ=') ? 'set the time zone in spec.timeZone' : parseSchedule(schedule);
  if (typeof parsed === 'string') return [invalid('spec.schedule', schedule, parsed)];
  return parsed.next(0, 'UTC') === undefined ? [invalid('spec.schedule', schedule, 'never occurs')] : [];
}
