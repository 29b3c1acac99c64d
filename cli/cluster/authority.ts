/** The cluster's keys and certificates: made once by whichever host comes first, read by gateways. */
import { isIP } from 'node:net';
import {
  Certificates,
  type ClusterCertificates,
  type RecordStore,
  serverNames,
} from '../../gateway/access/certificates.js';
import type { TokenRules } from '../../gateway/access/token-rules.js';
import { ServiceAccountTokens } from '../../gateway/access/service-account-tokens.js';
import { apiServiceOf } from '../../schemas/network/service-ranges.js';
import { boundObjects } from '../bound-objects.js';
import type { ProcessPorts } from '../process-ports.js';
import { keptServiceRange } from '../service-ranges.js';
import type { Wiring } from '../wiring.js';
import { untilThere } from './connections.js';

const recordsOfHosts = ['certificates/ca', 'certificates/admin', 'keys/service-accounts'];

/** Makes what is missing. */
export function hostAuthority(records: RecordStore, ports: ProcessPorts, years?: number): Promise<ClusterCertificates> {
  return ensured(records, serverNames('localhost', undefined), ports, years);
}

/** Waits for a host that makes them, and leaves it to hosts to renew them; the certificate of its own server stays with the gateway. */
export async function gatewayAuthority(
  records: Pick<RecordStore, 'getRecord'>,
  listen: string,
  ports: ProcessPorts,
  moreNames: readonly string[] = [],
  years?: number,
): Promise<ClusterCertificates> {
  await untilThere(ports, async () => {
    for (const name of recordsOfHosts) if (!(await records.getRecord(name))) throw new NoAuthorityError();
  });
  const serviceRange = await untilThere(ports, () => keptServiceRange(records));
  const own = serverNames(listen, apiServiceOf(serviceRange).host);
  const names = {
    dnsNames: [...own.dnsNames, ...moreNames.filter((name) => isIP(name) === 0)],
    addresses: [...own.addresses, ...moreNames.filter((name) => isIP(name) > 0)],
  };
  return ensured(onlyRead(records), names, ports, years);
}

const ensured = (
  records: RecordStore,
  names: ReturnType<typeof serverNames>,
  ports: ProcessPorts,
  years?: number,
): Promise<ClusterCertificates> => {
  const certificates = new Certificates(withOwnServer(records), ports.clock, ports.random, years);
  return untilThere(ports, () => certificates.ensure(names));
};

class NoAuthorityError extends Error {
  override readonly name = 'NoAuthorityError';
  readonly mayComeLater = true;

  constructor() {
    super('no host has made or renewed the keys of this cluster yet: start one with `troupe host`');
  }
}

export function tokensOf(
  records: RecordStore,
  wiring: Wiring,
  ports: ProcessPorts,
  rules?: TokenRules,
): Promise<ServiceAccountTokens> {
  const isThere = boundObjects(wiring);
  const { clock, random } = ports;
  return untilThere(ports, () => ServiceAccountTokens.open(records, clock, random, isThere, rules));
}

/** The records of a process that may only read them: each write is refused. */
function onlyRead(records: Pick<RecordStore, 'getRecord'>): RecordStore {
  const refuse = () => Promise.reject(new NoAuthorityError());
  return { getRecord: (name) => records.getRecord(name), putRecord: refuse, keepRecord: refuse };
}

/** A server's certificate is its process's own, since it names the addresses of that machine. */
function withOwnServer(records: RecordStore): RecordStore {
  let server: Uint8Array | undefined;
  const isServer = (name: string) => name === 'certificates/server';
  return {
    getRecord: async (name) => (isServer(name) ? server : records.getRecord(name)),
    async putRecord(name, bytes) {
      if (isServer(name)) server = bytes;
      else await records.putRecord(name, bytes);
    },
    async keepRecord(name, bytes) {
      return isServer(name) ? (server = bytes) : records.keepRecord(name, bytes);
    },
  };
}
