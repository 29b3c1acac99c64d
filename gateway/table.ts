/**
 * Formats objects as meta.k8s.io Table, for `kubectl get`, and as PartialObjectMetadata, for metadata-only informers.
 */
import type { Cell, KindDefinition } from '../schemas/kinds/kind.js';
import { readManagedFields } from '../schemas/meta/canonical.js';
import type { CacheEntry } from '../runtime/views/resource-cache.js';
import { bufferOf } from '../schemas/meta/buffer-of.js';
import { tryItem } from '../runtime/process/skipped-items.js';
import type { KubeObject } from '../schemas/meta/object.js';
import { bytesWithZeroValues } from '../schemas/openapi/zero-value-bytes.js';

export type IncludeObject = 'None' | 'Metadata' | 'Object';

/** The parts of a kind that a Table needs. */
export type TableView = Pick<KindDefinition, 'columns' | 'cells' | 'schema' | 'custom'>;

/** Caches the JSON of each kind's column definitions. */
const columnTexts = new WeakMap<TableView, string>();

export function columnDefinitions(definition: TableView): string {
  let text = columnTexts.get(definition);
  if (text === undefined) {
    text = JSON.stringify(
      definition.columns.map(({ name, type, format, description, priority }) => {
        return { name, type, format: format ?? '', description, priority };
      }),
    );
    columnTexts.set(definition, text);
  }
  return text;
}

/** JSON of a PartialObjectMetadata. */
export function partialObject(metadata: unknown, metaVersion: string): string {
  return partialOf(JSON.stringify(metadata), metaVersion);
}

const partialOf = (metadata: string, metaVersion: string): string =>
  `{"kind":"PartialObjectMetadata","apiVersion":"${metaVersion}","metadata":${metadata}}`;

/** Like `partialObject`, for a cache entry. Adds managedFields, which the parsed object lacks. */
export function partialEntry({ bytes, object }: Pick<CacheEntry, 'bytes' | 'object'>, metaVersion: string): string {
  const managedFields = readManagedFields(bytes);
  const metadata = JSON.stringify(object.metadata);
  return partialOf(
    managedFields === '' ? metadata : `${metadata.slice(0, -1)},"managedFields":${managedFields}}`,
    metaVersion,
  );
}

const textOf = (bytes: Uint8Array, view: TableView) => bufferOf(bytesWithZeroValues(bytes, view)).toString();

/** JSON of one row. */
export function tableRow(
  definition: TableView,
  entry: Pick<CacheEntry, 'bytes' | 'object'>,
  include: IncludeObject,
  metaVersion: string,
  nowMs: number,
): string {
  const { object } = entry;
  const cells = JSON.stringify(cellsOf(definition, object, nowMs));
  const shown =
    include === 'None'
      ? 'null'
      : include === 'Object'
        ? textOf(entry.bytes, definition)
        : partialEntry(entry, metaVersion);
  return `{"cells":${cells},"object":${shown}}`;
}

/** JSON of a Table up to and including the bracket that opens its rows; close it with `]}`. */
export function tableHead(metadata: string, columns: string | undefined, metaVersion: string): string {
  const definitions = columns === undefined ? 'null' : columns;
  return `{"kind":"Table","apiVersion":"${metaVersion}","metadata":${metadata},"columnDefinitions":${definitions},"rows":[`;
}

/** An object that cannot be printed shows only its name, so that it fails no list of all namespaces. */
export function cellsOf({ columns, cells }: TableView, object: KubeObject, nowMs: number): readonly Cell[] {
  const { namespace = '', name } = object.metadata;
  return (
    tryItem('table', `${object.kind} ${namespace}/${name}`, () => cells(object, nowMs)) ??
    columns.map((column) => (column.name === 'Name' ? name : '<unknown>'))
  );
}
