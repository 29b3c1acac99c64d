/** Builds the response to a list in the negotiated shape. */
import type { Turn } from '../../runtime/process/turn.js';
import type { CacheEntry } from '../../runtime/views/resource-cache.js';
import { apiVersionOf } from '../../schemas/meta/group-version.js';
import type { ApiResponse } from '../api-request.js';
import { encodeResponse } from '../encode.js';
import { type Negotiated, prefersProtobuf } from '../negotiation.js';
import type { ResourceCall } from '../resource-call.js';
import { ChunkWriter } from '../respond.js';
import { columnDefinitions, partialEntry, tableHead, tableRow } from '../table.js';
import { includeObjectOf } from './list-options.js';
import { type Sliced, Slicer } from '../../runtime/process/slicer.js';
import { bytesWithZeroValues } from '../../schemas/openapi/zero-value-bytes.js';

/** A page of kubectl. A longer Table is built in slices, because every row parses its object. */
const UNSLICED_ENTRIES_MAX = 500;
/** Whole objects are only scanned for missing fields, which costs a tenth of that. */
const UNSLICED_OBJECTS_MAX = 5_000;
const ENTRIES_PER_PAUSE = 16;
const COMMA = Buffer.from(',');
const OPEN = Buffer.from('{');
const CLOSE = Buffer.from(']}\n');

interface ListFormat {
  /** Up to and including the bracket that opens the items. */
  readonly head: string;
  readonly bytesOf: (entry: CacheEntry) => Uint8Array;
  /** Written before the bytes of each item. */
  readonly itemStart?: Uint8Array;
}

/** By event loop: settles when its sliced lists are built. They are built one at a time, to bound their memory. */
const slicedLists = new WeakMap<Turn, Promise<unknown>>();

/** `metadata` is the JSON of the list's metadata. */
export function listResponse(
  call: ResourceCall,
  entries: readonly CacheEntry[],
  metadata: string,
  negotiated: Negotiated,
): ApiResponse | Promise<ApiResponse> {
  const work = writeList(formatOf(call, metadata, negotiated), entries);
  if (entries.length <= (negotiated.shape === 'object' ? UNSLICED_OBJECTS_MAX : UNSLICED_ENTRIES_MAX)) {
    let step = work.next();
    while (!step.done) step = work.next();
    return encodeResponse(200, step.value, negotiated);
  }
  const { clock, turn } = call.deps;
  const body = Promise.resolve(slicedLists.get(turn)).then(() => new Slicer(clock, turn).run(work));
  // Resolves to nothing, so that the map does not retain the body.
  slicedLists.set(
    turn,
    Promise.allSettled([body]).then(() => undefined),
  );
  return body.then((chunks) => encodeResponse(200, chunks, negotiated));
}

function formatOf(call: ResourceCall, metadata: string, { shape, metaVersion }: Negotiated): ListFormat {
  const { definition } = call;
  const headOf = (kind: string, apiVersion: string): string =>
    `{"kind":"${kind}","apiVersion":"${apiVersion}","metadata":${metadata},"items":[`;
  if (shape === 'table') {
    const [include, nowMs] = [includeObjectOf(call), call.deps.clock.now()];
    return {
      head: tableHead(metadata, columnDefinitions(definition), metaVersion),
      bytesOf: (entry) => Buffer.from(tableRow(definition, entry, include, metaVersion, nowMs)),
    };
  }
  if (shape === 'partialList')
    return {
      head: headOf('PartialObjectMetadataList', metaVersion),
      bytesOf: (entry) => Buffer.from(partialEntry(entry, metaVersion)),
    };
  const head = headOf(definition.listKind, apiVersionOf(definition));
  // Go tests compare items with objects that they have read singly. Troupe's own commands need an item's kind.
  const omitsTypeMeta = call.deps.omitsItemTypeMeta && !definition.custom && prefersProtobuf(call.request);
  const bytesOf = ({ bytes }: CacheEntry) => bytesWithZeroValues(bytes, definition);
  if (!omitsTypeMeta) return { head, bytesOf };
  const typeMeta = Buffer.from(`{"kind":"${definition.kind}","apiVersion":"${apiVersionOf(definition)}",`);
  const skippedIn = (bytes: Uint8Array) => (typeMeta.equals(bytes.subarray(0, typeMeta.length)) ? typeMeta : OPEN);
  return { head, itemStart: OPEN, bytesOf: (entry) => bytesOf(entry).subarray(skippedIn(entry.bytes).length) };
}

function* writeList(
  { head, bytesOf, itemStart }: ListFormat,
  entries: readonly CacheEntry[],
): Sliced<readonly Uint8Array[]> {
  const writer = new ChunkWriter();
  writer.addText(head);
  for (let i = 0; i < entries.length; i++) {
    if (i > 0) writer.add(COMMA);
    if (itemStart) writer.add(itemStart);
    writer.add(bytesOf(entries[i]!));
    if (i % ENTRIES_PER_PAUSE === ENTRIES_PER_PAUSE - 1) yield;
  }
  writer.add(CLOSE);
  return writer.end();
}
