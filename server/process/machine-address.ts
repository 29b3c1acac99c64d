/** Finds this machine's IP addresses. */
import { networkInterfaces } from 'node:os';
import path from 'node:path';
import { hasAddress, lacksCarrier } from '../../node-agent/network/machine-routes.js';
import { writeFileAtomicSync } from '../../runtime/process/atomic-file.js';
import { chooseAddress, chooseAddress6, firstListedAddress, type MachineInterfaces } from './choose-address.js';
import { tryReadText } from '../../runtime/process/try-read.js';

export const machineAddressFile = 'machine-address';

/** The address that this process keeps for as long as the machine has it. */
let kept: string | undefined;

const readMachine = (): MachineInterfaces => ({
  interfaces: networkInterfaces(),
  routes: tryReadText('/proc/net/route'),
});

/** Returns the machine's external IPv4 address, which pods can reach too, or undefined if it has none. */
export function machineAddress(): string | undefined {
  const chosen = chooseAddress(readMachine(), kept);
  if (kept !== undefined && chosen?.address !== kept && lacksCarrier(kept)) return kept;
  if (chosen?.isLasting) kept = chosen.address;
  return chosen?.address;
}

/** Returns an address at which local pods reach the machine: a bridge's, if the machine is offline. */
export const addressForPods = (): string | undefined => machineAddress() ?? firstListedAddress(readMachine(), true);

/** Returns the address if it is on one of the machine's interfaces, and is not `machineAddress()`. */
export const furtherOwnAddress = (address: string | undefined): string | undefined =>
  address !== undefined && hasAddress(address) && address !== machineAddress() ? address : undefined;

/** Returns an IPv6 address that is not link-local, if possible of the interface that has the IPv4 address. */
export const machineAddress6 = (): string | undefined => chooseAddress6(readMachine(), machineAddress());

/** Makes `address` the choice of the processes whose data directories will be created in `parent`. */
export function presetMachineAddress(parent: string, address: string): void {
  writeFileAtomicSync(path.join(parent, machineAddressFile), `${address}\n`, 0o644);
}

/**
 * Makes this process use the address of its last start, even if the default route has moved. Call it before anything
 * uses the address. A directory that `hasRun` without recording one is from a version that took the first interface.
 */
export function keepMachineAddress(dataDirectory: string, hasRun: boolean): void {
  const file = path.join(dataDirectory, machineAddressFile);
  const recorded = tryReadText(file);
  const initial = () =>
    hasRun ? firstListedAddress(readMachine()) : tryReadText(path.join(dataDirectory, '..', machineAddressFile));
  kept = (recorded || initial())?.trim() || undefined;
  machineAddress();
  const text = `${kept ?? ''}\n`;
  try {
    if (text !== recorded) writeFileAtomicSync(file, text, 0o644);
  } catch {
    // A full disk must not prevent the start.
  }
}
