/** Writes a control-plane node's new address to its record, from which the other machines read it. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { type Wait, waitFor } from '../../client/wait-for.js';
import type { Clock } from '../../runtime/process/clock.js';
import { type MachineRecord, machineSecretName } from '../../schemas/fleet/machine-record.js';
import { commandLine } from '../../server/process/command-line.js';
import { ClusterClient, MACHINE_CLIENT } from '../../client/cluster-client.js';
import type { FleetDirectory } from '../state/fleet-directory.js';
import { FleetRecords } from '../state/fleet-records.js';
import { hostIn } from '../state/url-host.js';
import { describeReturn } from '../state/exclusion.js';

/** Long enough for a failover, which the loss of this node's address may have caused. */
const DEADLINE_MS = 30_000;
const RETRY_MS = 500;

/** Uses the first working API server among `hosts`. Idempotent. Throws one line on failure. */
export async function publishAddress(
  directory: FleetDirectory,
  address: string,
  hosts: readonly string[],
  clock: Clock,
): Promise<void> {
  const { machine } = directory.read();
  const own = directory.readMachines().find(({ name }) => name === machine);
  const failure = `cannot record the address of ${machine}`;
  const wait: Wait = {
    deadlineMs: DEADLINE_MS,
    intervalMs: RETRY_MS,
    clock,
    tolerates: () => true,
    timeoutMessage: (cause) =>
      `${failure}: ${cause}. Retry when the cluster accepts writes; if two of three control-plane nodes have moved, run \`${commandLine('store', ['recover'])}\` on the third`,
  };
  let attempts = 0;
  const isRecorded = await waitFor(wait, () =>
    withRecordsAt(hosts[attempts++ % hosts.length]!, directory, (records) => update(records, own, address)),
  );
  if (!isRecorded) throw new Error(`${failure}: it was replaced or removed. Run ${describeReturn()}`);
}

/** Returns false if the record belongs to another machine of the same name, or is gone. */
async function update(records: FleetRecords, own: MachineRecord | undefined, address: string): Promise<boolean> {
  const stored = own && (await records.read<MachineRecord>(machineSecretName(own.name)));
  if (!stored || stored.value.keys.host?.bus !== own.keys.host?.bus) return false;
  if (stored.value.address === address) return true;
  if (await records.replace(machineSecretName(own.name), 'machine', { ...stored.value, address }, stored.version))
    return true;
  throw new Error('its record was modified concurrently');
}

async function withRecordsAt<T>(
  host: string,
  dir: FleetDirectory,
  work: (records: FleetRecords) => Promise<T>,
): Promise<T> {
  const server = `server: https://${hostIn(host)}:${dir.read().ports.api}`;
  const text = readFileSync(dir.kubeconfig, 'utf8').replace(/server: https:\S+/, server);
  const directory = mkdtempSync(`${dir.kubeconfig}.`);
  const kubeconfig = path.join(directory, 'config');
  let client: ClusterClient | undefined;
  try {
    writeFileSync(kubeconfig, text, { mode: 0o600 });
    client = await ClusterClient.connect({ kubeconfig }, MACHINE_CLIENT);
    return await work(new FleetRecords(client));
  } finally {
    client?.close();
    rmSync(directory, { recursive: true });
  }
}
