/** GET of one object. */
import { NotFoundError } from '../../schemas/errors.js';
import type { CacheEntry, ResourceCache } from '../../runtime/views/resource-cache.js';
import { retryWhileUnavailable } from '../../runtime/views/retry-while-unavailable.js';
import { checkHelmRecords, readsHelmRecords } from '../access/helm-records.js';
import type { ApiResponse } from '../api-request.js';
import { encodeResponse } from '../encode.js';
import { type Negotiated, negotiate, type Shape } from '../negotiation.js';
import { aboutCall, cacheOf, keyOfCall, type ResourceCall } from '../resource-call.js';
import { columnDefinitions, partialEntry, tableHead, tableRow, type TableView } from '../table.js';
import { includeObjectOf } from '../lists/list-options.js';
import { waitForVersion } from '../lists/resource-version.js';
import { bytesWithZeroValues } from '../../schemas/openapi/zero-value-bytes.js';

export const OBJECT_SHAPES: readonly Shape[] = ['object', 'table', 'partial'];

/** Reads the object in the path, honoring the request's resourceVersion. Throws NotFoundError. */
export function readEntry(call: ResourceCall): CacheEntry | Promise<CacheEntry> {
  const cache = call.cache ?? call.deps.caches.forGet(call.definition.type);
  if (!cache) return readUncached(call);
  return cache instanceof Promise ? cache.then((loaded) => entryIn(loaded, call)) : entryIn(cache, call);
}

/** Reads an object of a type that this gateway is loading or has released. Only a cache can check a resourceVersion. */
async function readUncached(call: ResourceCall): Promise<CacheEntry> {
  const version = call.query.get('resourceVersion');
  if (version !== '' && version !== '0') return entryIn(await cacheOf(call), call);
  const { caches, clock } = call.deps;
  const entry = await retryWhileUnavailable(clock, () => caches.readFromStore(call.definition.type, keyOfCall(call)));
  if (!entry) throw new NotFoundError(aboutCall(call));
  return entry;
}

function entryIn(cache: ResourceCache, call: ResourceCall): CacheEntry | Promise<CacheEntry> {
  const wait = waitForVersion(cache, call.query.get('resourceVersion'));
  return wait ? wait.then(() => presentIn(cache, call)) : presentIn(cache, call);
}

function presentIn(cache: ResourceCache, call: ResourceCall): CacheEntry {
  const entry = cache.get(keyOfCall(call));
  if (!entry) throw new NotFoundError(aboutCall(call));
  return entry;
}

/** The JSON of an object in the negotiated shape. */
export function shapeEntry(
  call: ResourceCall,
  entry: Pick<CacheEntry, 'bytes' | 'object' | 'resourceVersion'>,
  { shape, metaVersion }: Negotiated,
  view: TableView = call.definition,
): Uint8Array {
  if (shape === 'object') return bytesWithZeroValues(entry.bytes, view);
  if (shape === 'partial') return Buffer.from(partialEntry(entry, metaVersion));
  const head = tableHead(`{"resourceVersion":"${entry.resourceVersion}"}`, columnDefinitions(view), metaVersion);
  const row = tableRow(view, entry, includeObjectOf(call), metaVersion, call.deps.clock.now());
  return Buffer.from(`${head}${row}]}`);
}

async function readHelmRecord(call: ResourceCall): Promise<CacheEntry> {
  const entry = await readEntry(call);
  await checkHelmRecords(call, [entry]);
  return entry;
}

export function get(call: ResourceCall): ApiResponse | Promise<ApiResponse> {
  const negotiated = negotiate(call.request, call.query.get('pretty'), OBJECT_SHAPES);
  const answer = (entry: CacheEntry) => encodeResponse(200, shapeEntry(call, entry, negotiated), negotiated);
  const found = readsHelmRecords(call) ? readHelmRecord(call) : readEntry(call);
  return found instanceof Promise ? found.then(answer) : answer(found);
}
