/** Collects the certificates that the servers on all control-plane nodes present. */
import { X509Certificate } from 'node:crypto';
import { existsSync } from 'node:fs';
import type { Fleet } from '../../schemas/fleet/machines.js';
import type { FleetDirectory } from '../state/fleet-directory.js';
import type { ObservedCertificate } from './certificate-status.js';
import { type TlsEndpoint, fetchServerCertificate } from './server-certificate.js';

const renewedByNode = 'its node, after two thirds of its lifetime';

export async function fleetCertificates(folder: FleetDirectory): Promise<readonly ObservedCertificate[]> {
  const fleet = folder.read();
  const servers = fleet.controlMachines.flatMap((machine) => serversOf(machine, fleet));
  const seen = servers.map(async ({ what, place }) => ({
    what,
    where: `${place.host}:${place.port}`,
    renewedBy: renewedByNode,
    seen: await fetchServerCertificate(place),
  }));
  const authority = {
    what: 'authority of the fleet',
    where: folder.path('ca'),
    renewedBy: 'each control-plane node, after half of its lifetime, with the same key',
    seen: new X509Certificate(folder.secret('ca')),
  };
  return [...(await Promise.all(seen)), ...notYetValidOnDisk(folder), authority];
}

/** A server that is down presents no certificate, so the file is the only evidence of the cause. */
function notYetValidOnDisk(folder: FleetDirectory): readonly ObservedCertificate[] {
  const where = folder.path('certificate');
  const seen = existsSync(where) ? new X509Certificate(folder.secret('certificate')) : undefined;
  if (!seen || seen.validFromDate.getTime() <= Date.now()) return [];
  return [{ what: 'this machine', where, renewedBy: 'its node, at the next start', seen }];
}

function serversOf({ name, address: host }: Fleet['controlMachines'][0], { ports }: Fleet) {
  const on = (what: string, place: Omit<TlsEndpoint, 'host'>) => ({
    what: `${what} on ${name}`,
    place: { host, ...place },
  });
  return [
    on('API server', { port: ports.api }),
    on('NATS', { port: ports.nats, sendsGreeting: true }),
    on('Redis', { port: ports.redis }),
    on('joining', { port: ports.join }),
  ];
}
