/** A fleet's control-plane node renews its certificates, and two workers follow its CA: by polling and by a stream. */
import { X509Certificate } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import path from 'node:path';
import type { FleetFacts } from '../../../fleet/join/join-messages.js';
import { ensureFleetCertificates } from '../../../fleet/state/fleet-ca.js';
import { FleetDirectory } from '../../../fleet/state/fleet-directory.js';
import { nextControlPlaneChange } from '../../../fleet/supervisor/control-plane-watch.js';
import { FleetMachine } from '../../../fleet/supervisor/fleet-machine.js';
import type { Supervisor } from '../../../fleet/supervisor/supervisor.js';
import { followUpdates } from '../../../fleet/supervisor/update-stream.js';
import { isSignedByOneOf } from '../../../gateway/access/stored-ca.js';
import type { HostFirewall } from '../../../node-agent/network/firewall/host-firewall.js';
import { sleep } from '../../../runtime/process/clock.js';
import type { Fleet } from '../../../schemas/fleet/machines.js';
import type { AgingCluster, RenewalCheck } from './aging-cluster.js';

const fleet: Fleet = {
  format: 1,
  cluster: 'troupe',
  clusterId: 'a1',
  machine: 'control',
  data: '/nowhere',
  controlMachines: [{ name: 'control', address: '192.0.2.1' }],
  ports: { redis: 1, nats: 2, natsRoutes: 3, api: 4, join: 5, keeper: 6 },
};

type Machine = ReturnType<typeof createMachine>;

const ignore = async () => {};

export async function startFleet(cluster: AgingCluster): Promise<RenewalCheck> {
  const { directory, ...context } = createMachine(cluster, fleet.machine);
  directory.writeMachines([]);
  ensureFleetCertificates(directory, fleet, cluster.portsYearsAgo(4.5));
  const supervisor = { run: ignore, stop: ignore } as unknown as Supervisor;
  const ports = { firewall: { set: ignore } as unknown as HostFirewall, buildSpecs: () => [] };
  await new FleetMachine(directory, supervisor, undefined, context, ports).startReconciling();
  const workers = Object.entries({ polling: poll, streaming: stream }).map(([name, follow]) => {
    const worker = createMachine(cluster, name);
    worker.directory.writeSecret('ca', directory.secret('ca'));
    void follow(worker, () => ({ fleet, authorityPem: directory.secret('ca') }));
    return [`${name} worker's CA`, worker.directory] as const;
  });
  return () => {
    const served = directory.secret('certificate');
    cluster.expectDaysLeft(100, { 'control-plane node': served });
    for (const [name, files] of [["fleet's CA", directory] as const, ...workers]) {
      const ca = files.secret('ca');
      cluster.expectDaysLeft(1_800, { [name]: ca });
      cluster.expect('a control-plane node is trusted', isSignedByOneOf(new X509Certificate(served), ca), name);
    }
  };
}

function createMachine(cluster: AgingCluster, machine: string) {
  const context = cluster.createContext(machine);
  const directory = new FleetDirectory(path.join(context.dataDirectory, 'fleet.json'));
  directory.write({ ...fleet, machine });
  return { ...context, directory };
}

async function poll(worker: Machine, facts: () => FleetFacts): Promise<void> {
  const ports = { ...worker, fetchFacts: async () => facts() };
  for (;;) await nextControlPlaneChange(worker.directory, ports, new AbortController().signal);
}

function stream(worker: Machine, facts: () => FleetFacts): Promise<void> {
  async function* lines() {
    for (;;) {
      yield `${JSON.stringify({ facts: facts(), settings: worker.directory.readSettings() })}\n`;
      await sleep(worker.clock, 60_000);
    }
  }
  const request = async () => ({ statusCode: 200, setEncoding: lines }) as unknown as IncomingMessage;
  return followUpdates({ ...worker, request, onFleetChange() {}, onSettings() {} }, new AbortController().signal);
}
