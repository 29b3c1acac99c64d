/** Checks the security-related flags that the cluster was started with. */
import { isMeant } from '../../../runtime/snapshots/encryption/resource-names.js';
import { encryptionFile } from '../../../server/control-plane/encryption-file.js';
import { bad, type Finding, look, ok } from './finding.js';
import { modeFinding } from './files.js';

export type Flags = Readonly<Record<string, string>>;

export function flagFindings(flags: Flags, start: (...args: string[]) => string): Finding[] {
  const { '--audit-policy': audit, '--allow-chaos': chaos } = flags;
  return [
    ...encryptionFindings(flags['--encryption-config'], start),
    audit
      ? ok('audit', `requests are written down as ${audit} says`)
      : look(
          'audit',
          'nobody can tell later who changed what',
          start('--audit-policy', 'deploy/examples/audit-policy.yaml'),
        ),
    ...(chaos ? [bad('chaos', 'the cluster takes faults on purpose', 'start it without --allow-chaos')] : []),
  ];
}

function encryptionFindings(name: string | undefined, start: (...args: string[]) => string): Finding[] {
  const about = 'encryption';
  const mend = `${start('--encryption-config', 'FILE')} (docs/access.md has the file)`;
  if (name === undefined) return [look(about, 'whoever reads the disk, a backup or Redis reads all Secrets', mend)];
  const file = encryptionFile(name);
  const mode = modeFinding('encryption: keys', file.name);
  return [secretsFinding(), ...(mode ? [mode] : [])];

  function secretsFinding(): Finding {
    try {
      const rules = file.parse(file.read());
      const rule = rules.find(({ resources }) => resources.some((resource) => isMeant('secrets', resource)));
      const [first] = rule?.providers ?? [];
      if (first && first.kind !== 'identity') return ok(about, `Secrets are written by ${first.kind}`);
      return look(
        about,
        `${name} leaves Secrets in clear text`,
        'name secrets there, with aesgcm as the first provider',
      );
    } catch (error) {
      return bad(about, (error as Error).message.split('\n')[0]!, 'without that file the next start fails: restore it');
    }
  }
}
