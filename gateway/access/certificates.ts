/**
 * The cluster CA and the certificates that it signs. They are persisted in the store's records, created on the first
 * start, and renewed when they are due or lack a required name.
 */
import { X509Certificate } from 'node:crypto';
import { hostname, networkInterfaces } from 'node:os';
import { isWildcardHost } from '../../schemas/addresses/listen-address.js';
import type { Clock } from '../../runtime/process/clock.js';
import type { Random } from '../../runtime/process/random.js';
import type { FrontProxyCertificates } from '../../runtime/aggregation/remote-servers.js';
import type { SnapshotStore } from '../../runtime/snapshots/snapshot-store.js';
import { FRONT_PROXY_USER } from '../../schemas/kinds/core/extension-authentication.js';
import type { CertificateAndKey, CertificateRequest } from './certificate.js';
import {
  issueCertificate,
  isValidAt,
  type Lifetimes,
  lifetimesOf,
  needsRenewal,
  validityOf,
} from './certificate-lifetime.js';
import { firstPemOf, type StoredCa, clientSigner } from './stored-ca.js';
import { ADMIN_USER } from './user.js';

/** The record methods of a SnapshotStore. */
export type RecordStore = Pick<SnapshotStore, 'getRecord' | 'putRecord' | 'putRecordIfAbsent'>;

export interface ClusterCertificates {
  readonly ca: StoredCa;
  readonly server: CertificateAndKey;
  readonly admin: CertificateAndKey;
  /** The same certificates, with those replaced that are due for renewal. */
  renew(): Promise<ClusterCertificates>;
}

export interface ServerNames {
  readonly dnsNames: readonly string[];
  readonly addresses: readonly string[];
}

const ADMIN = { commonName: ADMIN_USER.name, organizations: ADMIN_USER.groups, use: 'client' } as const;

interface StoredCertificateSpec {
  /** Which lifetime applies. */
  readonly kind: 'ca' | 'leaf';
  /** Receives the stored certificate, if there is one. */
  readonly create: (stored: CertificateAndKey | undefined) => CertificateAndKey;
  readonly fits?: (certificate: X509Certificate) => boolean;
}

/**
 * All names and addresses by which a client may reach this server. `listen` is the address that it listens on, and
 * `serviceAddress` is the first address of the service range. `machine` is included even if its link is down.
 */
export function serverNames(listen: string, serviceAddress: string | undefined, machine?: string): ServerNames {
  const cluster = [
    'kubernetes',
    'kubernetes.default',
    'kubernetes.default.svc',
    'kubernetes.default.svc.cluster.local',
  ];
  const interfaces = Object.values(networkInterfaces()).flatMap((list) => list ?? []);
  const own = interfaces.filter(({ address }) => !address.startsWith('fe80:')).map(({ address }) => address);
  const isAddress = /^[\d.]*$/.test(listen) || listen.includes(':');
  const addresses = [
    '127.0.0.1',
    '::1',
    ...own,
    ...(machine ? [machine] : []),
    ...(serviceAddress ? [serviceAddress] : []),
    ...(isAddress && !isWildcardHost(listen) ? [listen] : []),
  ];
  const name = hostname();
  const dnsNames = ['localhost', ...(/^[\w.-]+$/.test(name) ? [name] : []), ...cluster, ...(isAddress ? [] : [listen])];
  return { dnsNames: [...new Set(dnsNames)], addresses: [...new Set(addresses)] };
}

/** One per process. Call `ensure` before `issue`. */
export class Certificates {
  #ca: StoredCa | undefined;
  readonly #days: Lifetimes;

  constructor(
    private readonly records: RecordStore,
    private readonly clock: Clock,
    private readonly random: Random,
    years?: number,
  ) {
    this.#days = lifetimesOf(years);
  }

  /** Returns the stored certificates, after replacing those that are missing, due for renewal or lack a name. */
  async ensure(names: ServerNames): Promise<ClusterCertificates> {
    const ca = await this.#requireCa('ca', 'troupe-ca');
    this.#ca = ca;
    const { leaf } = this.#days;
    const server = await this.#ensureStored('server', {
      kind: 'leaf',
      create: (stored) => this.#create({ commonName: 'troupe-apiserver', use: 'server', ...names }, leaf, ca, stored),
      fits: (certificate) => isIssuedBy(certificate, ca) && covers(certificate, names),
    });
    const admin = await this.#ensureStored('admin', {
      kind: 'leaf',
      create: (stored) => this.#create(ADMIN, leaf, clientSigner(ca), stored),
      fits: (certificate) => isIssuedBy(certificate, clientSigner(ca)),
    });
    return { ca, server, admin, renew: () => this.ensure(names) };
  }

  /** The front proxy has a CA that signs nothing else, because any certificate from it can act as any user. */
  async frontProxy(): Promise<FrontProxyCertificates> {
    const ca = await this.#requireCa('front-proxy-ca', 'front-proxy-ca');
    const client = await this.#ensureStored('front-proxy-client', {
      kind: 'ca', // It lasts as long as its CA.
      create: (stored) => this.#create({ commonName: FRONT_PROXY_USER, use: 'client' }, this.#days.ca, ca, stored),
      fits: (certificate) => isIssuedBy(certificate, ca),
    });
    return { caPem: ca.certificatePem, ...client };
  }

  /** Issues a certificate from the cluster CA. Requires `ensure`. */
  issue(
    request: Pick<CertificateRequest, 'commonName' | 'organizations' | 'dnsNames' | 'addresses' | 'use'>,
  ): CertificateAndKey {
    if (!this.#ca) throw new Error('the CA is not loaded yet: call ensure first');
    return this.#create(request, this.#days.leaf, request.use === 'client' ? clientSigner(this.#ca) : this.#ca);
  }

  /** The user becomes the common name, and the groups become the organizations. */
  issueClient(user: string, groups: readonly string[]): CertificateAndKey {
    return this.issue({ commonName: user, organizations: groups, use: 'client' });
  }

  #create(
    request: Omit<CertificateRequest, 'notBeforeMs' | 'notAfterMs' | 'serial'>,
    days: number,
    issuer?: CertificateAndKey,
    previous?: CertificateAndKey,
  ): CertificateAndKey {
    const { clock, random } = this;
    return issueCertificate({ ...request, previousPem: previous?.certificatePem }, days, { clock, random }, issuer);
  }

  /** A CA keeps its key on renewal, so that clients which trust it are unaffected. */
  #requireCa(name: string, commonName: string): Promise<StoredCa> {
    return this.#ensureStored(name, {
      kind: 'ca',
      create: (stored) => ({
        ...(stored && { ...stored, firstPem: firstPemOf(stored) }),
        ...this.#create({ commonName, use: 'ca', keyPem: stored?.keyPem }, this.#days.ca, undefined, stored),
      }),
    });
  }

  async #ensureStored(
    name: string,
    { kind, create, fits = () => true }: StoredCertificateSpec,
  ): Promise<CertificateAndKey> {
    const record = `certificates/${name}`;
    const bytes = await this.records.getRecord(record);
    if (!bytes) return readBack(await this.records.putRecordIfAbsent(record, written(create(undefined))));
    const stored = readBack(bytes);
    const isFitting = fits(new X509Certificate(stored.certificatePem));
    const validity = validityOf(stored.certificatePem);
    if (isFitting && !needsRenewal(validity, kind, this.#days, this.clock.now())) return stored;
    const made = create(stored);
    try {
      await this.records.putRecord(record, written(made));
    } catch (error) {
      // The store is unavailable, or this process is read-only and another one renews. The next check is soon enough.
      if (isFitting && isValidAt(validity, this.clock.now())) return stored;
      throw error;
    }
    return made;
  }
}

const written = (certificate: CertificateAndKey): Buffer => Buffer.from(JSON.stringify(certificate));
const readBack = (bytes: Uint8Array): CertificateAndKey => JSON.parse(Buffer.from(bytes).toString());

function isIssuedBy(certificate: X509Certificate, ca: CertificateAndKey): boolean {
  return certificate.verify(new X509Certificate(ca.certificatePem).publicKey);
}

function covers(certificate: X509Certificate, { dnsNames, addresses }: ServerNames): boolean {
  return (
    dnsNames.every((name) => certificate.checkHost(name) !== undefined) &&
    addresses.every((address) => certificate.checkIP(address) !== undefined)
  );
}
