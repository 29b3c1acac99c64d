/** Checks that another version of Troupe would apply this machine's settings. */
import { EXTERNAL_ADDRESS_FLAG } from '../../schemas/addresses/external-address.js';
import { localControlPlaneNode, runsControlPlane } from '../../schemas/fleet/machines.js';
import { commandLine } from '../../server/process/command-line.js';
import { unsupportedFlags } from '../settings/join-settings.js';
import { isRemembered } from '../settings/setting-changes.js';
import type { FleetDirectory } from '../state/fleet-directory.js';
import type { InstalledVersions } from '../versions/installed-versions.js';
import { settingsInEffect } from './process-specs.js';

/** Throws one line if the version would ignore a setting that can be unset. Returns the other unknown ones. */
export function assertSupportsSettings(
  directory: FleetDirectory,
  name: string,
  versions: InstalledVersions,
): readonly string[] {
  const fleet = directory.read();
  const { flags } = settingsInEffect(directory, fleet, runsControlPlane(fleet) ? directory.readMachines() : []);
  const known = versions.knownFlagsOf(name);
  const unknown = unsupportedFlags(flags, known);
  // A setting that its process persists cannot be unset, so rejecting it would block rollback permanently.
  const ignored = unknown.filter((flag) => !isRemembered(flag));
  if (ignored.length > 0)
    throw new Error(
      `no changes were made: version ${name} would ignore ${ignored.join(', ')}. Remove these with \`${commandLine('settings', ['unset'])}\` first`,
    );
  const isImplied = localControlPlaneNode(fleet)?.publicEndpoint?.externalAddress !== undefined;
  return isImplied && !known.includes(EXTERNAL_ADDRESS_FLAG) ? [...unknown, EXTERNAL_ADDRESS_FLAG] : unknown;
}
