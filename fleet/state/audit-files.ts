/** Audit settings have their own files in `/etc/troupe`, because administrators may edit them there. Pure. */
import type { SettingValues } from '../../schemas/fleet/settings.js';

/** `audit.flags` holds one command-line argument per line. */
export const auditFiles = {
  flags: 'audit.flags',
  policy: 'audit-policy.yaml',
  webhook: 'audit-webhook.kubeconfig',
} as const;

/** File contents by file name. */
export type AuditFiles = Readonly<Record<string, string>>;

const isAuditFlag = (flag: string): boolean => flag.startsWith('--audit-');

export function parseAuditFiles({ [auditFiles.flags]: lines = '', ...files }: AuditFiles): SettingValues {
  const flags: Record<string, string[]> = {};
  let values: string[] = [];
  for (const line of lines.split('\n').filter(Boolean)) {
    const [, flag, value] = /^(--[^=]+)(?:=(.*))?$/.exec(line) ?? [undefined, undefined, line];
    if (flag !== undefined) values = flags[flag === '--audit-policy-file' ? '--audit-policy' : flag] ??= [];
    if (value !== undefined) values.push(value);
  }
  return { flags, files };
}

/** Splits settings into the audit files and the rest. */
export function splitAuditFiles({ flags, files }: SettingValues): { audit: AuditFiles; rest: SettingValues } {
  const lines = Object.entries(flags).flatMap(([flag, values]) =>
    isAuditFlag(flag) ? values.map((value) => `${flag}=${value}\n`) : [],
  );
  const filesWhere = (isAudit: boolean) =>
    Object.fromEntries(Object.entries(files).filter(([name]) => name.startsWith('audit-') === isAudit));
  const others = Object.fromEntries(Object.entries(flags).filter(([flag]) => !isAuditFlag(flag)));
  return {
    audit: lines.length > 0 ? { [auditFiles.flags]: lines.join(''), ...filesWhere(true) } : {},
    rest: { flags: others, files: filesWhere(false) },
  };
}
