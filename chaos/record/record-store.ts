/** Keeps the record of one run in a ConfigMap, and deletes the oldest records of its namespace. */
import { type Call, type ClusterClient, ServerError } from '../../client/cluster-client.js';
import type { Clock } from '../../runtime/process/clock.js';
import { nameSuffix, type Random } from '../../runtime/process/random.js';
import {
  EXPERIMENT_RECORD_KEY,
  EXPERIMENT_RECORD_LABEL,
  type ExperimentRecord,
} from '../../schemas/chaos/experiment-record.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import { parseTime } from '../../schemas/meta/time.js';

export interface RecordStore {
  /** Idempotent. */
  write(record: ExperimentRecord, signal: AbortSignal): Promise<void>;
  /** Idempotent. Never deletes this run's record. */
  prune(signal: AbortSignal): Promise<void>;
}

interface Applied {
  readonly metadata: { readonly managedFields?: readonly { readonly manager?: string; readonly time?: string }[] };
}

const FIELD_MANAGER = 'troupe-chaos';
const NAME_PREFIX = 'troupe-experiment-';
const SUFFIX_LENGTH = 10;
const METADATA_ONLY = 'application/json;as=PartialObjectMetadataList;v=v1;g=meta.k8s.io';
/** The recorder has its own retries, and the user has not asked for these requests. */
const QUIET = { retry: 'never', ignoresWarnings: true } as const satisfies Call;

export class ConfigMapRecordStore implements RecordStore {
  readonly #name: string;
  readonly #collection: string;
  /** The API server's time minus the monotonic clock. This machine's own time of day may be wrong. */
  #serverOffsetMs: number | undefined;

  constructor(
    private readonly client: Pick<ClusterClient, 'json'>,
    namespace: string,
    private readonly clock: Clock,
    random: Random,
    /** How many records `prune` keeps, including this run's. */
    private readonly keptCount: number,
  ) {
    this.#name = NAME_PREFIX + nameSuffix(random, SUFFIX_LENGTH);
    this.#collection = `/api/v1/namespaces/${namespace}/configmaps`;
  }

  async write(record: ExperimentRecord, signal: AbortSignal): Promise<void> {
    const writtenAtMs = this.#serverOffsetMs && Math.round(this.#serverOffsetMs + this.clock.monotonic());
    const { metadata } = await this.client.json<Applied>('PATCH', `${this.#collection}/${this.#name}`, {
      ...QUIET,
      signal,
      query: { fieldManager: FIELD_MANAGER, force: 'true' },
      contentType: 'application/apply-patch+yaml',
      body: {
        apiVersion: 'v1',
        kind: 'ConfigMap',
        metadata: { name: this.#name, labels: { [EXPERIMENT_RECORD_LABEL]: 'true' } },
        data: { [EXPERIMENT_RECORD_KEY]: JSON.stringify({ ...record, writtenAtMs }) },
      },
    });
    const time = metadata.managedFields?.find(({ manager }) => manager === FIELD_MANAGER)?.time;
    this.#serverOffsetMs = (parseTime(time ?? '') || this.clock.now()) - this.clock.monotonic();
  }

  async prune(signal: AbortSignal): Promise<void> {
    const { items } = await this.client.json<{ items: readonly KubeObject[] | null }>('GET', this.#collection, {
      ...QUIET,
      signal,
      accept: METADATA_ONLY,
      query: { labelSelector: `${EXPERIMENT_RECORD_LABEL}=true`, limit: '500' },
    });
    const newestFirst = (items ?? [])
      .map(({ metadata }) => metadata)
      .filter(({ name }) => name !== this.#name && isGeneratedName(name))
      .sort((a, b) => parseTime(b.creationTimestamp) - parseTime(a.creationTimestamp));
    for (const metadata of newestFirst.slice(this.keptCount - 1)) await this.#delete(metadata, signal);
  }

  async #delete({ name, uid, resourceVersion }: KubeObject['metadata'], signal: AbortSignal): Promise<void> {
    const body = { preconditions: { uid, resourceVersion } };
    try {
      await this.client.json('DELETE', `${this.#collection}/${name}`, { ...QUIET, signal, body });
    } catch (error) {
      const hasChanged = error instanceof ServerError && [404, 409].includes(error.status.code ?? 0);
      if (!hasChanged) throw error;
    }
  }
}

/** A copy that a user has made under another name is not ours to delete. */
function isGeneratedName(name: string): boolean {
  return name.startsWith(NAME_PREFIX) && name.length === NAME_PREFIX.length + SUFFIX_LENGTH;
}
