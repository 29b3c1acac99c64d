/** Names the public addresses that a restore does not bring back. Pure. */
import { EXTERNAL_ADDRESS_FLAG } from '../../schemas/addresses/external-address.js';
import type { MachineRecord } from '../../schemas/fleet/machine-record.js';
import type { ControlPlaneNode } from '../../schemas/fleet/machines.js';
import { commandLine } from '../../server/process/command-line.js';

/** `machines` are the backup's records, and `own` is the restored node. Returns one line for each, with its command. */
export function describeLostAddresses(machines: readonly MachineRecord[], own: ControlPlaneNode): readonly string[] {
  const before = machines.find(({ name }) => name === own.name);
  const lines: string[] = [];
  const external = before?.settings?.[EXTERNAL_ADDRESS_FLAG]?.at(-1);
  if (external !== undefined && before?.address !== own.address) {
    const set = commandLine('settings', ['set', '--machine', own.name, EXTERNAL_ADDRESS_FLAG, external]);
    lines.push(`The external IP was not restored. If it belongs to this machine, run \`${set}\`.`);
  }
  const endpoint = before?.publicEndpoint ?? machines.find(({ publicEndpoint }) => publicEndpoint)?.publicEndpoint;
  if (endpoint) {
    const address = endpoint.address === undefined ? [] : ['--public-address', endpoint.address];
    const expose = commandLine('machines', ['expose', '--port', String(endpoint.port), ...address]);
    lines.push(`Remote workers cannot connect until you open a public endpoint again, as with \`${expose}\`.`);
  }
  return lines;
}
