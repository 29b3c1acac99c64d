/** Derives a machine's name from its hardware, because all copies of a disk image have the same hostname. */
import { hash } from 'node:crypto';
import { existsSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { tryReadText } from '../../runtime/process/try-read.js';

/** The firmware's identifiers on PCs and on boards with a device tree, relative to /sys. */
const FIRMWARE_FILES = {
  uuid: 'class/dmi/id/product_uuid',
  serial: 'firmware/devicetree/base/serial-number',
} as const;
/** The value of `addr_assign_type` for an address that is stored in the device. */
const PERMANENT = '0';

/**
 * Returns text such as `uuid 4c4c… mac 00:1b:…`, or an empty string if the hardware has no identifier. The MAC address
 * is included because some manufacturers give all their boards the same UUID.
 */
export function describeHardware(sys = '/sys'): string {
  const firmware = Object.entries(FIRMWARE_FILES).map(([kind, file]) => [kind, read(path.join(sys, file))]);
  const identifiers = [...firmware, ['mac', lowestMacAddress(path.join(sys, 'class/net'))]];
  return identifiers.flatMap(([kind, value]) => (value ? `${kind} ${value}` : [])).join(' ');
}

export const nameOfHardware = (description: string): string => `node-${hash('sha256', description).slice(0, 12)}`;

/** Virtual interfaces have no `device`. */
function lowestMacAddress(directory: string): string | undefined {
  return (existsSync(directory) ? readdirSync(directory) : [])
    .map((name) => path.join(directory, name))
    .filter((nic) => existsSync(path.join(nic, 'device')) && read(path.join(nic, 'addr_assign_type')) === PERMANENT)
    .map((nic) => read(path.join(nic, 'address')))
    .filter((address) => /[1-9a-f]/.test(address))
    .toSorted()[0];
}

function read(file: string): string {
  return tryReadText(file).replaceAll('\0', '').trim();
}
