/** The flags that set up a fleet's machine, or take one out of service. */
import { type Command, InvalidArgumentError, Option } from 'commander';
import path from 'node:path';
import { isIPv4 } from 'node:net';
import { runtimeOption } from '../../server/flags/runtime-flag.js';
import { parseDirectory } from '../../server/flags/shared-flags.js';
import { withFleetFlag } from './shared-flags.js';

export const defaultDataDirectory = '/var/lib/troupe-machine';

export const withVirtualIpFlags = (command: Command, more = ''): Command =>
  command
    .option(
      '--store-address <address>',
      `Virtual IP for the store, which failover does not require: an unused address in this subnet${more}`,
      parseIpAddress,
    )
    .option(
      '--api-address <address>',
      `Virtual IP for the API, which moves between control-plane nodes: an unused address in this subnet${more}`,
      parseIpAddress,
    );

export const withSetupFlags = (command: Command): Command =>
  withFleetFlag(command)
    .option('--node-name, --name <name>', "This machine's name in the cluster (default: its hostname)")
    .option(
      '--node-ip, --address <address>',
      'IP address at which other machines reach this one (default: that of its default route)',
      parseIpAddress,
    )
    .option(
      '--data-dir, --data <dir>',
      'Data directory; must be new or empty, such as a mount point',
      parseAbsolutePath,
      defaultDataDirectory,
    )
    .addOption(runtimeOption().default('docker'))
    .option('--dry-run', 'Show what would be created, without changing anything', false);

/** The path is made absolute, because `troupe reset` may later be run from another directory. */
export const parseAbsolutePath = (text: string): string => path.resolve(parseDirectory(text));

export function parseIpAddress(text: string): string {
  if (!isIPv4(text)) throw new InvalidArgumentError('Must be an IPv4 address.');
  return text;
}

export const allowUnsafeOption = (): Option =>
  new Option('--allow-unsafe', 'Continue even if the API may stop without this machine');
