/** Reads and repairs the revisions that Helm stores in Secrets, with the permissions of the session's user. */
import { gzipSync } from 'node:zlib';
import { type ApiCall, HelmError, type HelmSession } from '../helm-runner.js';
import { HELM_ATTEMPT } from '../../../schemas/helm/helm-attempt.js';
import type { ReleaseName } from '../../../schemas/helm/helm-chart.js';
import { UNTRUSTED } from '../../../schemas/helm/record-writers.js';
import { decodeRecord, DOCUMENTS_MAX, type ReleaseRecord } from '../../../schemas/helm/release-record.js';
import type { KubeObject } from '../../../schemas/meta/object.js';

export interface Revision {
  readonly secretName: string;
  readonly number: number;
  readonly status: string;
  /** Whether a HelmChart created it. Later revisions inherit the label, but then it differs from their number. */
  readonly isOurs: boolean;
}

const METADATA_ONLY = 'application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1,application/json';

export const revisionOf = ({ metadata: { name, labels = {} } }: KubeObject): Revision => ({
  secretName: name,
  number: Number(labels['version']),
  status: labels['status'] ?? '',
  isOurs: labels[HELM_ATTEMPT] === labels['version'],
});

export const newestFirst = (revisions: Iterable<Revision>): Revision[] =>
  [...revisions].filter(({ number }) => Number.isSafeInteger(number)).sort((a, b) => b.number - a.number);

export const isPending = ({ status }: Revision): boolean => status.startsWith('pending-');

/** False for a release that someone installed with Helm, and that a HelmChart has at most failed to upgrade. */
export const isManagedByChart = (revisions: readonly Revision[]): boolean =>
  revisions.some(({ isOurs, status }) => isOurs && status !== 'failed') ||
  (revisions.length > 0 && revisions.every(({ isOurs }) => isOurs));

export const secretPath = (namespace: string, name: string): string =>
  `/api/v1/namespaces/${namespace}/secrets/${encodeURIComponent(name)}`;

/** Returns the body of a successful response. Otherwise throws HelmError with the server's message. */
export async function callApi(
  session: Pick<HelmSession, 'request'>,
  call: ApiCall,
  reason: string,
): Promise<KubeObject> {
  const { code, body } = await session.request(call);
  if (code < 300) return body;
  const isTransient = code === 401 || code === 429 || code >= 500;
  const { message = `status ${code}` } = body as { message?: string };
  if (code === 403 && message.includes(UNTRUSTED)) throw new HelmError('ReleaseUntrusted', message);
  throw new HelmError(isTransient ? 'Interrupted' : code === 403 ? 'Forbidden' : reason, message);
}

/** All methods throw HelmError. */
export class ReleaseHistory {
  constructor(
    private readonly session: Pick<HelmSession, 'request'>,
    private readonly release: ReleaseName,
  ) {}

  /** Newest first. */
  async list(): Promise<Revision[]> {
    const { namespace, name } = this.release;
    const path = `/api/v1/namespaces/${namespace}/secrets?labelSelector=${encodeURIComponent(`owner=helm,name=${name}`)}`;
    const list = await callApi(this.session, { method: 'GET', path, accept: METADATA_ONLY }, 'ReleaseUnreadable');
    return newestFirst(((list as { items?: KubeObject[] }).items ?? []).map(revisionOf));
  }

  async read(revision: Revision): Promise<ReleaseRecord> {
    return decode(await this.#call('GET', revision));
  }

  /**
   * Helm refuses to upgrade a pending release, and reads the status from the record and not from the label. A rollback
   * deletes only objects that the newest revision lists, so that revision also gets those of `previous`, which may still
   * exist.
   */
  async markFailed(revision: Revision, previous?: Revision): Promise<void> {
    const secret = await this.#call('GET', revision);
    const record = decode(secret);
    const info = { ...record.info, status: 'failed', description: `Did not finish (was ${revision.status})` };
    const manifest = previous ? mergeManifests([await this.read(previous), record]) : record.manifest;
    const encoded = gzipSync(JSON.stringify({ ...record, info, manifest })).toString('base64');
    const metadata = { ...secret.metadata, labels: { ...secret.metadata.labels, status: 'failed' } };
    await this.#call('PUT', revision, {
      ...secret,
      metadata,
      data: { release: Buffer.from(encoded).toString('base64') },
    });
  }

  async delete(revision: Revision): Promise<void> {
    await this.#call('DELETE', revision);
  }

  #call(method: ApiCall['method'], { secretName }: Revision, body?: object): Promise<KubeObject> {
    const path = secretPath(this.release.namespace, secretName);
    return callApi(this.session, { method, path, ...(body && { body }) }, 'ReleaseUnreadable');
  }
}

function mergeManifests(records: readonly ReleaseRecord[]): string {
  const documents = new Set(records.flatMap(({ manifest = '' }) => manifest.split(/^---\n/m, DOCUMENTS_MAX)));
  return Array.from(documents, (document) => document && `---\n${document}`).join('');
}

function decode(secret: KubeObject): ReleaseRecord {
  try {
    return decodeRecord(secret);
  } catch (error) {
    const cause = error instanceof RangeError ? `is too large (${error.message})` : 'is not a valid Helm release';
    throw new HelmError('ReleaseUnreadable', `the Secret ${secret.metadata.name} ${cause}; delete it`);
  }
}
