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
import { describeDamage, storedPem } from './stored-pems.js';

interface Ports {
  readonly clock: Pick<Clock, 'now'>;
  readonly random: Random;
}

/**
 * Issues the certificates that are missing, damaged, due for renewal or lack an address. Returns whether any was issued.
 * Throws one line with the fix if that needs the CA's key, and the key is damaged.
 */
export function ensureFleetCertificates(directory: FleetDirectory, fleet: Fleet, ports: Ports): boolean {
  const days = lifetimesOf(fleet.certificateYears);
  const isNewCa = ensureCa(directory, days, ports);
  const names = namesOf(fleet);
  const previousPem = storedPem(directory, 'certificate');
  const [caPem, keyPem] = [directory.secret('ca'), storedPem(directory, 'key')];
  if (previousPem !== undefined && !needsRenewal(validityOf(previousPem), 'leaf', days, ports.clock.now())) {
    const own = new X509Certificate(previousPem);
    const isUsable =
      own.verify(new X509Certificate(caPem).publicKey) &&
      keyPem !== undefined &&
      // A power cut between the two writes below leaves a key that does not match the certificate.
      own.checkPrivateKey(createPrivateKey(keyPem)) &&
      names.dnsNames.every((name) => own.checkHost(name) !== undefined) &&
      names.addresses.every((address) => own.checkIP(address) !== undefined);
    if (isUsable) return isNewCa;
  }
  const request = { commonName: fleet.machine, ...names, use: 'peer', previousPem } as const;
  const made = issueCertificate(request, days.leaf, ports, { certificatePem: caPem, keyPem: requireCaKey(directory) });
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
  // Other machines and join tokens identify the CA by its key, so a lost certificate is reissued with the same one.
  const isFirst = !(['ca', 'caKey', 'certificate'] as const).some((name) => existsSync(directory.path(name)));
  const keyPem = isFirst ? undefined : requireCaKey(directory);
  const request = { commonName: 'troupe-fleet-ca', use: 'ca', keyPem, previousPem } as const;
  const made = issueCertificate(request, days.ca, ports);
  directory.writeSecret('caKey', made.keyPem);
  directory.writeSecret('ca', made.certificatePem);
  return true;
}

function requireCaKey(directory: FleetDirectory): string {
  const keyPem = storedPem(directory, 'caKey');
  if (keyPem === undefined) throw new Error(describeDamage(directory, 'caKey'));
  return keyPem;
}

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
