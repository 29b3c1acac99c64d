/**
 * Reads and writes the ManifestFiles. The applier acts on them as an administrator, so it signs what it writes and
 * ignores what it did not sign: permission to write ManifestFiles is not permission to delete other objects.
 */
import { createHmac, randomBytes } from 'node:crypto';
import type { ClusterClient } from '../../client/cluster-client.js';
import type { ApiObject } from '../../client/session.js';
import type { Clock } from '../../runtime/process/clock.js';
import type { FileCondition, ManifestFile, ManifestFileStatus } from '../../schemas/manifests/manifest-file.js';
import { deepEqual } from '../../schemas/meta/deep-equal.js';
import { formatTime } from '../../schemas/meta/time.js';
import { consistencyOf, type FileState } from './file-ownership.js';
import { hashOf } from './plan-files.js';

const RECORDS = '/apis/troupe.dev/v1/manifestfiles';
const SECRETS = '/api/v1/namespaces/kube-system/secrets';
const KEY_SECRET = 'troupe-manifests-key';
const UNKNOWN: FileState = { node: undefined, hash: undefined, inventory: [], copies: [] };

export interface Outcome {
  readonly applied: Omit<FileCondition, 'type'>;
  readonly warnings: readonly string[];
}

/** A path that is not a valid name gets a hash, so that `a/b.yaml`, `a-b.yaml` and `A-B.yaml` stay apart. */
export function recordNameOf(file: string): string {
  if (file.length <= 200 && /^[a-z0-9]+((-+|\.)[a-z0-9]+)*\.(ya?ml|json)$/.test(file)) return file;
  const words =
    file
      .toLowerCase()
      .slice(-200)
      .match(/[a-z0-9]+/g) ?? [];
  return [...words, hashOf(file).slice(0, 10)].join('-');
}

/** A snapshot for one pass. A write rejects with a 409 if another node has written the record since. */
export class ManifestRecords {
  private constructor(
    private readonly client: ClusterClient,
    private readonly clock: Clock,
    private readonly key: string,
    private readonly records: Map<string, ManifestFile>,
  ) {}

  static async read(client: ClusterClient, clock: Clock): Promise<ManifestRecords> {
    const { items } = await client.get<{ items: readonly ManifestFile[] }>(RECORDS);
    const records = new Map(items.map((record) => [record.metadata.name, record]));
    return new ManifestRecords(client, clock, await ensureKey(client), records);
  }

  /** Changes whenever a record does. */
  get version(): string {
    return [...this.records.values()]
      .map(({ metadata }) => `${metadata.name}@${metadata.resourceVersion}`)
      .toSorted()
      .join();
  }

  /** The files that have a record, on any node. */
  get files(): readonly string[] {
    return [...this.records.values()].map(({ spec }) => spec.file);
  }

  stateOf(file: string): FileState {
    const record = this.records.get(recordNameOf(file));
    const { node, hash, inventory = [], copies = [], signature } = record?.status ?? {};
    const state = { node, hash, inventory, copies };
    return record && signature === this.#sign(record, file, state) ? state : UNKNOWN;
  }

  /** Creates the record if necessary, and writes nothing if nothing changes. Without `outcome`, the last one stays. */
  async write(file: string, state: FileState, outcome?: Outcome): Promise<void> {
    const name = recordNameOf(file);
    const body = { apiVersion: 'troupe.dev/v1', kind: 'ManifestFile', metadata: { name }, spec: { file } };
    const record = this.records.get(name) ?? (await this.client.json<ManifestFile>('POST', RECORDS, { body }));
    const status = {
      ...state,
      ...this.#report(record.status ?? {}, state, outcome),
      signature: this.#sign(record, file, state),
    };
    if (deepEqual(JSON.parse(JSON.stringify(status)), record.status)) return;
    const where = `${RECORDS}/${name}/status`;
    this.records.set(name, await this.client.json<ManifestFile>('PUT', where, { body: { ...record, status } }));
  }

  async delete(file: string): Promise<void> {
    const { name, resourceVersion } = this.records.get(recordNameOf(file))!.metadata;
    await this.client.json('DELETE', `${RECORDS}/${name}`, { body: { preconditions: { resourceVersion } } });
    this.records.delete(name);
  }

  #report({ conditions = [], warnings = [] }: ManifestFileStatus, state: FileState, outcome: Outcome | undefined) {
    const before = (type: string) => conditions.find((condition) => condition.type === type);
    const applied = outcome ? { type: 'Applied' as const, ...outcome.applied } : before('Applied');
    const timed = (condition: FileCondition): FileCondition => {
      const last = before(condition.type);
      const since = last?.status === condition.status ? last.lastTransitionTime : undefined;
      return { ...condition, lastTransitionTime: since ?? formatTime(this.clock.now()) };
    };
    const current = [applied, consistencyOf(state)].filter((condition) => condition !== undefined);
    return { conditions: current.map(timed), warnings: outcome?.warnings ?? warnings };
  }

  /** The UID keeps a signed status from being copied to another record. */
  #sign({ metadata }: ManifestFile, file: string, { node, hash, inventory, copies }: FileState): string {
    const objects = inventory.map(({ apiVersion, kind, namespace, name }) => [apiVersion, kind, namespace, name]);
    const signed = [metadata.uid, file, node, hash, objects, copies.map((copy) => [copy.node, copy.hash])];
    return createHmac('sha256', this.key).update(JSON.stringify(signed)).digest('base64');
  }
}

async function ensureKey(client: ClusterClient): Promise<string> {
  const data = { key: randomBytes(32).toString('base64') };
  const body = { apiVersion: 'v1', kind: 'Secret', metadata: { name: KEY_SECRET }, immutable: true, data };
  const secret =
    (await client.find<ApiObject>(`${SECRETS}/${KEY_SECRET}`)) ??
    (await client.json<ApiObject>('POST', SECRETS, { body }));
  const key = (secret['data'] as Partial<typeof data> | undefined)?.key;
  if (!key) throw new Error(`the Secret kube-system/${KEY_SECRET} has no key: delete it`);
  return key;
}
