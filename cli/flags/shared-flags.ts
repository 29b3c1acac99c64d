/** Flags and argument parsers that several commands share. */
import { type Command, InvalidArgumentError } from 'commander';

/** Adds the flags with which an administrator's command connects to NATS. */
export function asOperator(command: Command): Command {
  return command
    .option('--bus <url>', 'NATS, several servers by commas: nats://[USER@]HOST:4222')
    .option('--cluster <name>', 'which cluster on that NATS', 'troupe')
    .option('--name <name>', "the operator's name, as `troupe rights` knows it", 'admin')
    .option('--bus-password-file <file>', "the password of NATS' user; or set TROUPE_BUS_PASSWORD")
    .option('--bus-nkey-file <file>', "the seed of NATS' user, as `troupe rights` makes it")
    .option('--bus-creds-file <file>', 'a credentials file of NATS')
    .option('--ca-file <file>', 'the CA of a NATS with TLS (tls://…)');
}

export function jsonOnly(text: string): string {
  if (text !== 'json') throw new InvalidArgumentError('It is json.');
  return text;
}

/** Rejects an empty path, such as an unset shell variable produces, because it would mean the current directory. */
export function folderName(text: string): string {
  if (text === '') throw new InvalidArgumentError('It is empty.');
  return text;
}

export const upTo = (max: number) => (text: string) => {
  const count = Number(text);
  if (!Number.isInteger(count) || count < 1 || count > max)
    throw new InvalidArgumentError(`It is a whole number from 1 to ${max}.`);
  return count;
};

const certificateYearsMax = 10;

export const withCertificateYears = (command: Command): Command =>
  command.option(
    '--certificate-years <count>',
    'how long certificates are good that are made from now on: copies of the kubeconfig, too (default: 1)',
    upTo(certificateYearsMax),
  );
