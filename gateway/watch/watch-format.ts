/**
 * Encodes watch events as `{"type":"ADDED","object":…}` lines. The object is sent whole, as a one-row Table, or as
 * metadata only.
 */
import type { Status } from '../../schemas/errors.js';
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import type { CacheEntry } from '../../runtime/views/resource-cache.js';
import { apiVersionOf } from '../../schemas/meta/group-version.js';
import type { Negotiated } from '../negotiation.js';
import { columnDefinitions, type IncludeObject, partialEntry, partialObject, tableHead, tableRow } from '../table.js';
import { bytesWithZeroValues } from '../../schemas/openapi/zero-value-bytes.js';

export type EventType = 'ADDED' | 'MODIFIED' | 'DELETED' | 'BOOKMARK' | 'ERROR';

const HEADS = {
  ADDED: Buffer.from('{"type":"ADDED","object":'),
  MODIFIED: Buffer.from('{"type":"MODIFIED","object":'),
  DELETED: Buffer.from('{"type":"DELETED","object":'),
} as const;
const TAIL = Buffer.from('}\n');

function line(type: EventType, json: string): Buffer {
  return Buffer.from(`{"type":"${type}","object":${json}}\n`);
}

export function errorLine(status: Status): Buffer {
  return line('ERROR', JSON.stringify(status));
}

/** Immutable. Formats with the same `id` write the same bytes. */
export class WatchFormat {
  readonly id: string;

  constructor(
    private readonly definition: KindDefinition,
    private readonly negotiated: Pick<Negotiated, 'shape' | 'metaVersion'>,
    private readonly include: IncludeObject,
    private readonly now: () => number,
  ) {
    const { shape, metaVersion } = negotiated;
    this.id = shape === 'object' ? 'object' : `${shape} ${metaVersion} ${shape === 'table' ? include : ''}`;
  }

  /** Whether a stream's first event differs and cannot be shared. Only a Table's first event has column definitions. */
  get hasFirst(): boolean {
    return this.negotiated.shape === 'table';
  }

  /** Returns the line in pieces, so that an object's bytes are copied only once, when a batch is concatenated. */
  event(
    type: 'ADDED' | 'MODIFIED' | 'DELETED',
    entry: Pick<CacheEntry, 'bytes' | 'object' | 'resourceVersion'>,
    isFirst: boolean,
  ): readonly Uint8Array[] {
    const { shape, metaVersion } = this.negotiated;
    if (shape === 'object') return [HEADS[type], bytesWithZeroValues(entry.bytes, this.definition), TAIL];
    if (shape === 'partial') return [line(type, partialEntry(entry, metaVersion))];
    const row = tableRow(this.definition, entry, this.include, metaVersion, this.now());
    return [line(type, this.#table(entry.resourceVersion, row, isFirst))];
  }

  /** `isInitialEnd` marks the bookmark that follows the initial events. */
  bookmark(resourceVersion: string, isInitialEnd: boolean, isFirst: boolean): Buffer {
    const { shape, metaVersion } = this.negotiated;
    const annotations = isInitialEnd ? { annotations: { 'k8s.io/initial-events-end': 'true' } } : {};
    const metadata = { resourceVersion, creationTimestamp: null, ...annotations };
    if (shape === 'partial') return line('BOOKMARK', partialObject(metadata, metaVersion));
    if (shape === 'table') {
      const cells = JSON.stringify(this.definition.columns.map(({ type }) => (type === 'string' ? '' : null)));
      const object = this.include === 'Object' ? this.#object(metadata) : partialObject(metadata, metaVersion);
      return line('BOOKMARK', this.#table(resourceVersion, `{"cells":${cells},"object":${object}}`, isFirst));
    }
    return line('BOOKMARK', this.#object(metadata));
  }

  #object(metadata: object): string {
    const { kind } = this.definition;
    return `{"kind":"${kind}","apiVersion":"${apiVersionOf(this.definition)}","metadata":${JSON.stringify(metadata)}}`;
  }

  #table(resourceVersion: string, row: string, isFirst: boolean): string {
    const columns = isFirst ? columnDefinitions(this.definition) : undefined;
    return `${tableHead(JSON.stringify({ resourceVersion }), columns, this.negotiated.metaVersion)}${row}]}`;
  }
}
