/** Checks the security-related flags that the cluster was started with. */
import { matchesResource } from '../../../runtime/snapshots/encryption/resource-names.js';
import { encryptionFile } from '../../../server/control-plane/encryption-file.js';
import { bad, type Finding, warn, ok } from '../../../schemas/findings/finding.js';
import { auditIsOff, encryptionIsOff } from '../../../schemas/findings/settings.js';
import { modeFinding } from './files.js';

export type Flags = Readonly<Record<string, string>>;

export function flagFindings(flags: Flags, start: (...args: string[]) => string): Finding[] {
  const { '--audit-policy': audit, '--allow-chaos': chaos } = flags;
  return [
    ...encryptionFindings(flags['--encryption-config'], start),
    audit ? ok('audit', `requests are logged according to ${audit}`) : auditIsOff(start),
    ...(chaos ? [bad('chaos', 'fault injection is enabled', 'restart without --allow-chaos')] : []),
  ];
}

function encryptionFindings(name: string | undefined, start: (...args: string[]) => string): Finding[] {
  const about = 'encryption';
  if (name === undefined) return [encryptionIsOff(start)];
  const file = encryptionFile(name);
  const mode = modeFinding('encryption: keys', file.name);
  return [secretsFinding(), ...(mode ? [mode] : [])];

  function secretsFinding(): Finding {
    try {
      const rules = file.parse(file.read());
      const rule = rules.find(({ resources }) => resources.some((resource) => matchesResource('secrets', resource)));
      const [first] = rule?.providers ?? [];
      if (first && first.kind !== 'identity') return ok(about, `Secrets are encrypted with ${first.kind}`);
      return warn(
        about,
        `${name} leaves Secrets unencrypted`,
        'list secrets in that file, with aesgcm as the first provider',
      );
    } catch (error) {
      return bad(about, (error as Error).message.split('\n')[0]!, 'restore the file; the next start fails without it');
    }
  }
}
