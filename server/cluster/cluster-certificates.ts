/** The cluster's keys and certificates. The first host creates them; gateways only read them. */
import { isIP } from 'node:net';
import {
  Certificates,
  type ClusterCertificates,
  type RecordStore,
  serverNames,
} from '../../gateway/access/certificates.js';
import type { TokenRules } from '../../gateway/access/token-rules.js';
import { ServiceAccountTokens } from '../../gateway/access/service-account-tokens.js';
import { apiServiceOf } from '../../schemas/addresses/service-ranges.js';
import type { BoundObjectChecker } from '../auth/bound-objects.js';
import { machineAddress } from '../process/machine-address.js';
import type { ProcessPorts } from '../process/process-ports.js';
import { loadServiceRange } from '../control-plane/service-ranges.js';
import { retryUntilAvailable } from './connections.js';

const recordsOfHosts = ['certificates/ca', 'certificates/admin', 'keys/service-accounts'];

/** Creates any keys and certificates that are missing. */
export function ensureHostCertificates(
  records: RecordStore,
  ports: ProcessPorts,
  years?: number,
): Promise<ClusterCertificates> {
  return ensureCertificates(records, serverNames('localhost', undefined), ports, years);
}

/**
 * Waits until a host has created the shared certificates, and leaves their renewal to hosts. The gateway issues its own
 * serving certificate.
 */
export async function loadGatewayCertificates(
  records: Pick<RecordStore, 'getRecord'>,
  listen: string,
  ports: ProcessPorts,
  moreNames: readonly string[] = [],
  years?: number,
): Promise<ClusterCertificates> {
  await retryUntilAvailable(ports, async () => {
    for (const name of recordsOfHosts) if (!(await records.getRecord(name))) throw new MissingCaError();
  });
  const serviceRange = await retryUntilAvailable(ports, () => loadServiceRange(records));
  const own = serverNames(listen, apiServiceOf(serviceRange).host, machineAddress());
  const names = {
    dnsNames: [...own.dnsNames, ...moreNames.filter((name) => isIP(name) === 0)],
    addresses: [...own.addresses, ...moreNames.filter((name) => isIP(name) > 0)],
  };
  return ensureCertificates(readOnlyRecords(records), names, ports, years);
}

const ensureCertificates = (
  records: RecordStore,
  names: ReturnType<typeof serverNames>,
  ports: ProcessPorts,
  years?: number,
): Promise<ClusterCertificates> => {
  const certificates = new Certificates(withLocalServingCertificate(records), ports.clock, ports.random, years);
  return retryUntilAvailable(ports, () => certificates.ensure(names));
};

class MissingCaError extends Error {
  override readonly name = 'NoAuthorityError';
  readonly isRetryable = true;

  constructor() {
    super('no host has created or renewed the cluster certificates yet; start one with `troupe host`');
  }
}

export function openServiceAccountTokens(
  records: RecordStore,
  boundObjects: BoundObjectChecker,
  ports: ProcessPorts,
  rules?: TokenRules,
): Promise<ServiceAccountTokens> {
  const isPresent = boundObjects.createCheck();
  const { clock, random } = ports;
  return retryUntilAvailable(ports, () => ServiceAccountTokens.open(records, clock, random, isPresent, rules));
}

/** A view of the records that rejects every write. */
function readOnlyRecords(records: Pick<RecordStore, 'getRecord'>): RecordStore {
  const refuse = () => Promise.reject(new MissingCaError());
  return { getRecord: (name) => records.getRecord(name), putRecord: refuse, putRecordIfAbsent: refuse };
}

/** Keeps the serving certificate in memory instead of in the store, because it names this machine's addresses. */
function withLocalServingCertificate(records: RecordStore): RecordStore {
  let server: Uint8Array | undefined;
  const isServer = (name: string) => name === 'certificates/server';
  return {
    getRecord: async (name) => (isServer(name) ? server : records.getRecord(name)),
    async putRecord(name, bytes) {
      if (isServer(name)) server = bytes;
      else await records.putRecord(name, bytes);
    },
    async putRecordIfAbsent(name, bytes) {
      return isServer(name) ? (server = bytes) : records.putRecordIfAbsent(name, bytes);
    },
  };
}
