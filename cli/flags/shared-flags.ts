/** Flags and argument parsers that several commands share. */
import { type Command, InvalidArgumentError } from 'commander';
import { withCluster } from './cluster-flags.js';
import { FLEET_FILE } from '../../schemas/fleet/machines.js';
import path from 'node:path';
import { parseDirectory } from '../../server/flags/shared-flags.js';

/** Adds the flags with which an administrator's command connects to the API or, with `--bus`, to NATS. */
export function withOperatorFlags(command: Command): Command {
  return withCluster(command)
    .option('--bus <url>', 'Connect to NATS instead of the API; comma-separated URLs: nats://[USER@]HOST:4222')
    .option('--cluster <name>', 'Cluster name in NATS', 'troupe')
    .option('--name <name>', 'Operator name, as given to `troupe permissions`', 'admin')
    .option('--bus-password-file <file>', 'File with the NATS password (or set TROUPE_BUS_PASSWORD)')
    .option('--bus-nkey-file <file>', 'File with a NATS NKey seed from `troupe permissions`')
    .option('--bus-creds-file <file>', 'NATS credentials file')
    .option('--ca-file <file>', 'CA certificate for NATS over TLS (tls://…)');
}

export function parseJsonFormat(text: string): string {
  if (text !== 'json') throw new InvalidArgumentError('The only supported format is json.');
  return text;
}

export const withFleetFlag = (command: Command): Command =>
  command.option(
    '--fleet <file>',
    "Path to this machine's fleet file, which describes its cluster",
    (text) => path.resolve(parseDirectory(text)),
    FLEET_FILE,
  );
