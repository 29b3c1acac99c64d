/** The findings for security settings that are off. Pure. */
import { type Finding, warn } from './finding.js';

/** Formats the command that restarts the cluster with the given flags. */
type Start = (...args: string[]) => string;

export const auditIsOff = (start: Start): Finding =>
  warn(
    'audit',
    'audit logging is off, so there is no record of who changed what',
    start('--audit-policy', 'deploy/examples/audit-policy.yaml'),
  );

export const encryptionIsOff = (start: Start): Finding =>
  warn(
    'encryption',
    'Secrets are not encrypted at rest: anyone with access to the disk, a backup or Redis can read them',
    `${start('--encryption-config', 'FILE')} (see docs/security/hardening.md#encryption-at-rest)`,
  );
