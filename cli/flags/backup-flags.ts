/** The flags that select a snapshot, and that open a backup target. */
import { InvalidArgumentError, Option, type Command } from 'commander';
import { formatTime, parseTime } from '../../schemas/meta/time.js';

export const atOption = (): Option =>
  new Option(
    '--at <time>',
    'Use the newest backup that is not after this time, such as 2027-01-31T12:00:00Z',
  ).argParser((text) => {
    if (Number.isNaN(parseTime(text))) throw new InvalidArgumentError('Must be a time such as 2027-01-31T12:00:00Z.');
    return formatTime(parseTime(text));
  });

export function parseSnapshotId(text: string): string {
  if (/^[0-9a-f]{8,64}$/.test(text)) return text;
  throw new InvalidArgumentError('A snapshot ID has at least 8 hexadecimal digits, as `troupe backup list` shows it.');
}

export const snapshotOption = (description: string, flag = '--snapshot'): Option =>
  new Option(`${flag} <id>`, description).argParser(parseSnapshotId).conflicts('at');

/** Adds the flags of `TargetFlags`, except for the target. */
export const withCredentialFlags = (command: Command): Command =>
  command
    .option('--env-file <file>', 'For S3: a file that sets AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY')
    .option('--ca-file <file>', "For S3: the CA certificate of the target's server")
    .option('--ssh-key <file>', 'For SFTP: a private key without a passphrase')
    .option('--ssh-known-hosts <file>', "For SFTP: the server's host keys, as ssh-keyscan prints them");
