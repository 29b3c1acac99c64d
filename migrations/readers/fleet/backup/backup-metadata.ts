/** Restores a fleet's backup whose metadata lacks what today's has. */
import type { BackupMetadata } from '../../../../fleet/backup/backup-file.js';
import type { FleetDirectory } from '../../../../fleet/state/fleet-directory.js';
import type { MachineRecord } from '../../../../schemas/fleet/machine-record.js';
import type { Fleet } from '../../../../schemas/fleet/machines.js';

/** A backup of release 0.1.0 has only the audit files, from which the fleet derives its settings. */
export function restoreSettings(directory: FleetDirectory, { settings, audit }: BackupMetadata): void {
  if (settings) directory.writeSettings(settings);
  else directory.writeAudit(audit);
}

/**
 * Whether the restored fleet can reach its store through a leased port. The non-voting nodes of a fleet that had none
 * return by themselves, and would bypass it.
 */
export function mayLeaseStorePort(before: Fleet, machines: readonly MachineRecord[]): boolean {
  return before.storePort !== undefined || !machines.some(({ nonVoting }) => nonVoting);
}
