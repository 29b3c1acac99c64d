/** Collects the certificates that the servers on all control-plane nodes present. */
import { X509Certificate } from 'node:crypto';
import { type Fleet, runsControlPlane } from '../../schemas/fleet/machines.js';
import type { FleetDirectory } from '../state/fleet-directory.js';
import { describeDamage, storedPem } from '../state/stored-pems.js';
import type { ObservedCertificate } from '../../schemas/findings/certificate-status.js';
import { type TlsEndpoint, fetchServerCertificate } from '../../server/process/server-certificate.js';

const renewedByNode = 'its node, after two thirds of its lifetime';

export async function fleetCertificates(directory: FleetDirectory): Promise<readonly ObservedCertificate[]> {
  const fleet = directory.read();
  if (storedPem(directory, 'ca') === undefined) throw new Error(describeDamage(directory, 'ca'));
  const records = runsControlPlane(fleet) ? directory.readMachines() : [];
  const servers = [
    ...fleet.controlMachines.flatMap((machine) => serversOf(machine, fleet, true)),
    ...records.flatMap(({ name, nonVoting }) =>
      nonVoting && !nonVoting.isLeaving ? serversOf({ name, address: nonVoting.address }, fleet, false) : [],
    ),
  ];
  const seen = servers.map(async ({ what, place }) => ({
    what,
    where: `${place.host}:${place.port}`,
    renewedBy: renewedByNode,
    seen: await fetchServerCertificate(place),
  }));
  const caStatus = {
    what: 'authority of the fleet',
    where: directory.path('ca'),
    renewedBy: 'each control-plane node, after half of its lifetime, with the same key',
    seen: new X509Certificate(directory.secret('ca')),
  };
  return [...(await Promise.all(seen)), ...notYetValidOnDisk(directory), caStatus];
}

/** A server that is down presents no certificate, so the file is the only evidence of the cause. */
function notYetValidOnDisk(directory: FleetDirectory): readonly ObservedCertificate[] {
  const where = directory.path('certificate');
  const pem = storedPem(directory, 'certificate');
  const seen = pem === undefined ? undefined : new X509Certificate(pem);
  if (!seen || seen.validFromDate.getTime() <= Date.now()) return [];
  return [{ what: 'this machine', where, renewedBy: 'its node, at the next start', seen }];
}

function serversOf({ name, address: host }: Fleet['controlMachines'][0], { ports }: Fleet, isVoting: boolean) {
  const on = (what: string, endpoint: Omit<TlsEndpoint, 'host'>) => ({
    what: `${what} on ${name}`,
    place: { host, ...endpoint },
  });
  if (!isVoting) return [on('API server', { port: ports.api }), on('settings', { port: ports.join })];
  return [
    on('API server', { port: ports.api }),
    on('NATS', { port: ports.nats, sendsGreeting: true }),
    on('Redis', { port: ports.redis }),
    on('joining', { port: ports.join }),
  ];
}
