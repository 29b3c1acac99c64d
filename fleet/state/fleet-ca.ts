/**
 * Issues the fleet CA (for NATS, Redis and the failover managers) and this machine's certificate. Both are created and
 * renewed from local files before anything connects. Otherwise a cluster that was off for years would need its store to
 * renew the certificates for reaching its store.
 */
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { existsSync } from 'node:fs';
import { isIP } from 'node:net';
import {
  issueCertificate,
  isValidAt,
  type Lifetimes,
  lifetimesOf,
  needsRenewal,
  validityOf,
} from '../../gateway/access/certificate-lifetime.js';
import type { Clock } from '../../runtime/process/clock.js';
import type { Random } from '../../runtime/process/random.js';
import { controlPlaneAddress, type Fleet, localControlPlaneNode } from '../../schemas/fleet/machines.js';
import type { FleetDirectory } from './fleet-directory.js';

interface Ports {
  readonly clock: Pick<Clock, 'now'>;
  readonly random: Random;
}

/** Issues the certificates that are missing, due for renewal or lack an address. Returns whether any was issued. */
export function ensureFleetCertificates(directory: FleetDirectory, fleet: Fleet, ports: Ports): boolean {
  const days = lifetimesOf(fleet.certificateYears);
  const isNewCa = ensureCa(directory, days, ports);
  const names = namesOf(fleet);
  const previousPem = storedPem(directory, 'certificate');
  const issuer = { certificatePem: directory.secret('ca'), keyPem: directory.secret('caKey') };
  if (previousPem !== undefined && !needsRenewal(validityOf(previousPem), 'leaf', days, ports.clock.now())) {
    const own = new X509Certificate(previousPem);
    const isUsable =
      own.verify(new X509Certificate(issuer.certificatePem).publicKey) &&
      // A power cut between the two writes below leaves a key that does not match the certificate.
      own.checkPrivateKey(createPrivateKey(directory.secret('key'))) &&
      names.dnsNames.every((name) => own.checkHost(name) !== undefined) &&
      names.addresses.every((address) => own.checkIP(address) !== undefined);
    if (isUsable) return isNewCa;
  }
  const request = { commonName: fleet.machine, ...names, use: 'peer', previousPem } as const;
  const made = issueCertificate(request, days.leaf, ports, issuer);
  directory.writeSecret('key', made.keyPem);
  directory.writeSecret('certificate', made.certificatePem);
  return true;
}

/** Whether the CA certificate or this node's certificate has expired or is not yet valid. */
export const hasInvalidCertificate = (directory: FleetDirectory, nowMs: number): boolean =>
  (['ca', 'certificate'] as const).some((name) => {
    const pem = storedPem(directory, name);
    return pem !== undefined && !isValidAt(validityOf(pem), nowMs);
  });

function ensureCa(directory: FleetDirectory, days: Lifetimes, ports: Ports): boolean {
  const previousPem = storedPem(directory, 'ca');
  if (previousPem !== undefined && !needsRenewal(validityOf(previousPem), 'ca', days, ports.clock.now())) return false;
  const keyPem = previousPem === undefined ? undefined : directory.secret('caKey');
  const request = { commonName: 'troupe-fleet-ca', use: 'ca', keyPem, previousPem } as const;
  const made = issueCertificate(request, days.ca, ports);
  directory.writeSecret('caKey', made.keyPem);
  directory.writeSecret('ca', made.certificatePem);
  return true;
}

const storedPem = (directory: FleetDirectory, name: 'ca' | 'certificate'): string | undefined =>
  existsSync(directory.path(name)) ? directory.secret(name) : undefined;

/** Every node's certificate includes the virtual IPs, because they can move to any node at any time. */
function namesOf(fleet: Fleet) {
  const shared = [fleet.storeAddress, fleet.apiAddress].flatMap((entry) => entry?.address ?? []);
  const own = controlPlaneAddress(fleet) ?? [];
  const publicHosts = [localControlPlaneNode(fleet)?.publicEndpoint?.address?.split(':')[0] ?? []].flat();
  return {
    dnsNames: [...new Set(['localhost', fleet.machine, ...publicHosts.filter((host) => !isIP(host))])],
    addresses: [...new Set(['127.0.0.1', own, shared, publicHosts.filter((host) => isIP(host))].flat())],
  };
}
