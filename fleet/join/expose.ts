/** `troupe machines expose`: opens or closes the public endpoint of this control-plane node. */
import { Pending, waitFor } from '../../client/wait-for.js';
import { EXTERNAL_ADDRESS_FLAG } from '../../schemas/addresses/external-address.js';
import { type MachineRecord, machineSecretName, nodesOf } from '../../schemas/fleet/machine-record.js';
import { describeWrongRole, type Fleet, localControlPlaneNode } from '../../schemas/fleet/machines.js';
import type { PublicEndpoint } from '../../schemas/fleet/public-endpoint.js';
import { deepEqual } from '../../schemas/meta/deep-equal.js';
import { commandLine } from '../../server/process/command-line.js';
import { findPortConflicts } from '../state/port-conflicts.js';
import { assertOwnCluster, type MachinesOptions, withCluster } from '../state/cluster-access.js';
import { FleetDirectory } from '../state/fleet-directory.js';
import { publicAddresses } from '../state/join-addresses.js';
import { waitForExternalAddress } from '../state/wait-for-external-address.js';
import { type DerivedAddress, deriveExternalAddress } from './external-address.js';
import { fetchFleetFacts } from './join-client.js';
import { describeReturn } from '../state/exclusion.js';

const DEFAULT_PORT = 443;
const INGRESS_PORTS = [80, 443];
const APPLY_DEADLINE_MS = 30_000;
const POLL_MS = 200;

export interface ExposeOptions extends MachinesOptions {
  readonly port?: number;
  /** `HOST:PORT`. */
  readonly publicAddress?: string;
  readonly off: boolean;
}

/** Idempotent. Returns the text for the user once the change is in effect. Throws one line. */
export async function expose(options: ExposeOptions): Promise<string> {
  const directory = new FleetDirectory(options.fleet);
  const fleet = directory.read();
  const own = localControlPlaneNode(fleet);
  if (!own) throw new Error(describeWrongRole(fleet, 'worker'));
  if (options.off && (options.port ?? options.publicAddress) !== undefined)
    throw new Error('--off cannot be combined with --port or --public-address');
  const { port = DEFAULT_PORT, publicAddress: address } = options;
  const others = fleet.controlMachines.filter((node) => node !== own);
  const derived = address ? await deriveExternalAddress(address, own.publicEndpoint, others) : {};
  const { address: externalAddress } = derived;
  const publicEndpoint = options.off
    ? undefined
    : { port, ...(address && { address }), ...(externalAddress && { externalAddress }) };
  await assertOwnCluster(options);
  const record = await withCluster(options, async (records) => {
    const name = machineSecretName(fleet.machine);
    const stored = await records.read<MachineRecord>(name);
    if (!stored) throw new Error(`${fleet.machine} was removed from the cluster: run ${describeReturn()}`);
    if (publicEndpoint && port !== own.publicEndpoint?.port) {
      const flags = { ...directory.readSettings().flags, ...stored.value.settings };
      const taken = await findTakenPort(port, own.address);
      const problem = findReservedPort(port, fleet, flags['--edge-ports']?.at(-1)) ?? taken;
      if (problem !== undefined) throw new Error(`cannot expose ${fleet.machine}: ${problem}`);
    }
    if (!(await records.replace(name, 'machine', { ...stored.value, publicEndpoint }, stored.version)))
      throw new Error(`the record of ${fleet.machine} was modified concurrently: run the command again`);
    return stored.value;
  });
  await waitUntilApplied(directory, publicEndpoint);
  const chosen = record.settings?.[EXTERNAL_ADDRESS_FLAG]?.at(-1);
  if (chosen === undefined && (externalAddress ?? record.publicEndpoint?.externalAddress) !== undefined)
    await waitForExternalAddress(options, nodesOf(record)[0]!, externalAddress);
  if (!publicEndpoint) return `${fleet.machine} no longer has a public endpoint.\n`;
  const [dialed] = publicAddresses({ ...fleet, controlMachines: [{ ...own, publicEndpoint }] });
  const token = commandLine('machines', ['token', '--site', 'NAME']);
  const external = describeExternalAddress(fleet.machine, chosen === undefined ? derived : { address: chosen });
  return `${fleet.machine} listens on port ${port}, and remote workers reach it at ${dialed}. Create their token with \`${token}\`.\n${external}`;
}

function describeExternalAddress(machine: string, { address, reason }: DerivedAddress): string {
  const set = commandLine('settings', ['set', '--machine', machine, EXTERNAL_ADDRESS_FLAG, 'ADDRESS']);
  if (address !== undefined)
    return `Its external IP is ${address}, which WireGuard dials and load balancers publish. Change it with \`${set}\`.\n`;
  if (reason === undefined) return '';
  return `It has no external IP, because ${reason}. If it is behind NAT, remote pods reach its pods only after \`${set}\`.\n`;
}

/** The ingress proxy has its default ports on an address for pods, and releases one when the endpoint needs it. */
async function findTakenPort(port: number, ownAddress: string): Promise<string | undefined> {
  const hosts = INGRESS_PORTS.includes(port) ? [ownAddress, '127.0.0.1'] : [undefined];
  for (const host of hosts) {
    const [taken] = await findPortConflicts({ 'public endpoint': port }, host);
    if (taken !== undefined) return taken;
  }
  return undefined;
}

/** Finds ports that are free now but will be needed: Ingress listens only once one exists, and etcd with three nodes. */
function findReservedPort(
  port: number,
  { machine, ports, storePort }: Fleet,
  ingressPorts = INGRESS_PORTS.join(),
): string | undefined {
  const leased = storePort === undefined ? [] : [storePort, storePort + 1];
  if ([...Object.values(ports), ports.keeper + 1, ...leased].includes(port))
    return `the control plane uses port ${port}: choose another with --port`;
  if (!ingressPorts.split(',').map(Number).includes(port)) return undefined;
  const move = commandLine('settings', ['set', '--machine', machine, '--edge-ports', '8080,8443']);
  return `port ${port} is reserved for Ingress: move this node's Ingress ports with \`${move}\`, or choose another port with --port`;
}

async function waitUntilApplied(directory: FleetDirectory, wanted: PublicEndpoint | undefined): Promise<void> {
  const port = wanted?.port ?? directory.read().ports.join;
  const timeoutMessage = (): string =>
    'the change is stored, but this node has not applied it: read in its log whether the port is free (journalctl -u troupe-machine)';
  await waitFor({ deadlineMs: APPLY_DEADLINE_MS, intervalMs: POLL_MS, timeoutMessage }, async () => {
    const facts = await fetchFleetFacts(`127.0.0.1:${port}`, directory.secret('ca')).catch(() => undefined);
    return facts && deepEqual(localControlPlaneNode(facts.fleet)?.publicEndpoint, wanted) ? undefined : new Pending();
  });
}
