/** LIST: builds a page of objects from the cache's serialized bytes. */
import { BadRequestError, GoneError } from '../../schemas/errors.js';
import { api as limits } from '../../schemas/limits.js';
import { decodeResourceVersion } from '../../schemas/meta/resource-version.js';
import type { Page, PageQuery, ResourceCache } from '../../runtime/views/resource-cache.js';
import { checkHelmRecords, readsHelmRecords } from '../access/helm-records.js';
import type { ApiResponse } from '../api-request.js';
import { listResponse } from '../lists/list-response.js';
import { negotiate, type Shape } from '../negotiation.js';
import { cacheOf, type ResourceCall } from '../resource-call.js';
import { ContinueExpiredError, decodeContinue, encodeContinue } from './continue-token.js';
import { type ListOptions, listOptionsOf } from '../lists/list-options.js';
import { TOO_OLD, malformedVersionMessage, waitForKnown, waitForVersion } from '../lists/resource-version.js';

export const LIST_SHAPES: readonly Shape[] = ['object', 'table', 'partialList'];

export interface Listed {
  readonly page: Page;
  readonly resourceVersion: string;
  /** When the first page was requested. Set only for later pages. */
  readonly sinceMs?: number;
}

function pageNow(cache: ResourceCache, options: ListOptions, after?: string): Listed {
  const { selection } = options;
  const limit = options.resourceVersion === '0' && after === undefined ? 0 : options.limit;
  if (selection.key !== undefined && after === undefined) {
    const entry = cache.get(selection.key);
    const entries = entry && selection.matches(entry) ? [entry] : [];
    return { page: { entries, next: undefined, remaining: 0 }, resourceVersion: cache.resourceVersion };
  }
  if (!selection.hasSelectors && limit === 0 && after === undefined) {
    const entries = cache.list(selection.namespace);
    return { page: { entries, next: undefined, remaining: 0 }, resourceVersion: cache.resourceVersion };
  }
  return { page: cache.page(pageQuery(options, limit, after)), resourceVersion: cache.resourceVersion };
}

function pageQuery({ selection }: ListOptions, limit: number, after: string | undefined): PageQuery {
  return {
    ...selection.toQuery(),
    ...(after === undefined ? {} : { after }),
    ...(limit > 0 ? { limit } : {}),
  };
}

/** Returns a page as of `version`, waiting for the cache to reach it. Returns undefined if that version has expired. */
async function pageAt(
  cache: ResourceCache,
  options: ListOptions,
  version: string,
  after?: string,
): Promise<Listed | undefined> {
  try {
    const page = await cache.pageAt(await waitForKnown(cache, version), pageQuery(options, options.limit, after));
    return page && { page, resourceVersion: version };
  } catch (error) {
    if (error instanceof GoneError) return undefined;
    throw error;
  }
}

async function continueList(cache: ResourceCache, options: ListOptions): Promise<Listed> {
  const { resourceVersion, after, sinceMs } = decodeContinue(options.continue);
  if (options.resourceVersion !== '' && options.resourceVersion !== '0') {
    throw new BadRequestError('specifying resource version is not allowed when using continue');
  }
  await cache.fresh();
  if (resourceVersion === '-1') return pageNow(cache, options, after);
  // Clients rely on tokens expiring even if nothing has changed.
  const isOld = options.nowMs - sinceMs > limits.continueMs;
  const listed = isOld ? undefined : await pageAt(cache, options, resourceVersion, after);
  if (!listed) throw new ContinueExpiredError(after, options.nowMs);
  return { ...listed, sinceMs };
}

/** Implements Kubernetes' semantics of resourceVersion, resourceVersionMatch, limit and continue. */
export async function pageOf(cache: ResourceCache, options: ListOptions): Promise<Listed> {
  const { resourceVersion: version, resourceVersionMatch: match } = options;
  if (options.continue !== '') return continueList(cache, options);
  if (version === '' || version === '0') {
    await waitForVersion(cache, version);
    return pageNow(cache, options);
  }
  if (!decodeResourceVersion(version))
    throw new BadRequestError(`invalid resource version: ${malformedVersionMessage(version)}`);
  await waitForKnown(cache, version);
  const isExact = match === 'Exact' || (match === '' && options.limit > 0);
  if (!isExact) return pageNow(cache, options);
  const listed = await pageAt(cache, options, version);
  if (!listed) throw new GoneError(TOO_OLD);
  return listed;
}

export function listMetadata(listed: Listed, { selection, nowMs }: ListOptions): string {
  const { page, resourceVersion, sinceMs = nowMs } = listed;
  if (page.next === undefined) return JSON.stringify({ resourceVersion });
  const metadata = { resourceVersion, continue: encodeContinue({ resourceVersion, after: page.next, sinceMs }) };
  return JSON.stringify(selection.hasSelectors ? metadata : { ...metadata, remainingItemCount: page.remaining });
}

/** A list that names a resourceVersion may need history, which only the cache of the whole type has. */
function readNamespace(call: ResourceCall, options: ListOptions): Promise<ResourceCache | undefined> | undefined {
  const { selection, limit, resourceVersion } = options;
  const { namespace } = selection;
  if (call.cache || namespace === undefined || (resourceVersion !== '' && resourceVersion !== '0')) return undefined;
  const continuedVersion = options.continue === '' ? undefined : decodeContinue(options.continue).resourceVersion;
  return call.deps.caches.forNamespace(call.definition.type, { namespace, limit, continuedVersion });
}

export async function list(call: ResourceCall): Promise<ApiResponse> {
  const negotiated = negotiate(call.request, call.query.get('pretty'), LIST_SHAPES);
  const options = listOptionsOf(call);
  const listed = await pageOf((await readNamespace(call, options)) ?? (await cacheOf(call)), options);
  const { entries } = listed.page;
  if (readsHelmRecords(call)) await checkHelmRecords(call, entries);
  return listResponse(call, entries, listMetadata(listed, options), negotiated);
}
