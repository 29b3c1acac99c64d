/** The recovery file, which has all that opens a target, and the flags that replace its credentials. */
import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { parseEnv } from 'node:util';
import type { TargetAccess } from '../../restic/repository-access.js';
import { CA_CERTIFICATE, SSH_KNOWN_HOSTS, SSH_PRIVATE_KEY, validateTarget } from '../../restic/target.js';
import { writeFileAtomicSync } from '../../../../runtime/process/atomic-file.js';
import { decodeText } from '../../../../schemas/encoding/yaml/decode-text.js';

export interface RecoveryFile extends TargetAccess {
  /** The UID of the namespace kube-system. */
  readonly cluster: string;
}

export interface TargetFlags {
  readonly target?: string | undefined;
  readonly envFile?: string;
  readonly caFile?: string;
  readonly sshKey?: string;
  readonly sshKnownHosts?: string;
}

const FORMAT = 'troupe-recovery-1';
/** The credentials must fit into a Secret. */
const FILE_BYTES_MAX = 1024 * 1024;

function readText(flag: string, file: string): string {
  try {
    if (statSync(file).size > FILE_BYTES_MAX) throw new Error('it is larger than 1 MiB');
    return decodeText(readFileSync(file)).replaceAll('\r\n', '\n');
  } catch (error) {
    throw new Error(`failed to read ${flag} ${file}: ${(error as Error).message}`);
  }
}

const isText = (value: unknown): boolean => typeof value === 'string';

export function readRecoveryFile(file: string): RecoveryFile {
  const text = readText('--recovery-file', file);
  let cause = 'it is not a JSON object';
  try {
    const { format, cluster, target, recoveryKey, credentials } = JSON.parse(text);
    const invalid = Object.entries({
      format: format === FORMAT,
      cluster: isText(cluster),
      target: isText(target),
      recoveryKey: recoveryKey && isText(recoveryKey),
      credentials: credentials && Object.values(credentials).every(isText),
    }).find(([, isValid]) => !isValid);
    if (!invalid) return { cluster, target, recoveryKey, credentials };
    cause = `its field "${invalid[0]}" is missing or invalid`;
  } catch {
    // The parser's message would quote the key.
  }
  throw new Error(
    `${file} is damaged, or is not a recovery file of \`troupe backup enable\`: ${cause}. Correct it, or use another copy`,
  );
}

export function writeRecoveryFile(file: string, content: RecoveryFile): void {
  const text = `${JSON.stringify({ format: FORMAT, ...content }, undefined, 2)}\n`;
  try {
    writeFileAtomicSync(existsSync(file) ? realpathSync(file) : file, text, 0o600);
  } catch (error) {
    throw new Error(`failed to write --recovery-file ${file}: ${(error as Error).message}`);
  }
}

const schemeOf = (target: string): string | undefined => /^\w+:/.exec(target)?.[0];

/** `--env-file` replaces all variables, and another kind of target all credentials. Throws if the result is invalid. */
export function applyTargetFlags<T extends TargetAccess>(before: T, flags: TargetFlags): T {
  const { target = before.target, envFile } = flags;
  const kept = schemeOf(target) === schemeOf(before.target) ? before.credentials : {};
  const credentials = { ...(envFile === undefined ? kept : parseEnv(readText('--env-file', envFile))) } as Record<
    string,
    string
  >;
  const files = [
    [CA_CERTIFICATE, '--ca-file', flags.caFile],
    [SSH_PRIVATE_KEY, '--ssh-key', flags.sshKey],
    [SSH_KNOWN_HOSTS, '--ssh-known-hosts', flags.sshKnownHosts],
  ] as const;
  for (const [key, flag, file] of files) {
    const value = file === undefined ? (credentials[key] ?? kept[key]) : readText(flag, file);
    if (value !== undefined) credentials[key] = value;
  }
  try {
    validateTarget({ target, credentials });
  } catch (error) {
    const { message } = error as Error;
    const fix = target.startsWith('s3:') ? 'set them in --env-file' : 'use --ssh-key and --ssh-known-hosts';
    throw new Error(message.includes('need the credentials') ? `${message}: ${fix}` : message);
  }
  return { ...before, target, credentials };
}
