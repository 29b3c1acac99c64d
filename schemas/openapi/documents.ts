/**
 * Serves the OpenAPI documents of built-in types. They are read from the build output on each request and not cached.
 */
import { loadArtifact } from './load.js';

/** Written by the build. Keyed by path: `v2`, `v2.protobuf`, `api/v1`, `apis/apps/v1`. */
export type DocumentList = Record<string, { file: string; hash: string; size: number }>;

export interface OpenApiDocument {
  /** JSON (v2.protobuf: protobuf), gzipped. */
  gzipped: Buffer;
  /** A hash of the content, for ETag and `?hash=`. */
  hash: string;
  /** The uncompressed size in bytes. */
  size: number;
}

let list: DocumentList | undefined;
const documents = (): DocumentList => (list ??= JSON.parse(loadArtifact('documents.json').toString()) as DocumentList);

/** The response to `GET /openapi/v3`. A document requested with its `hash` may be cached forever. */
export function openApiIndex(): { paths: Record<string, { serverRelativeURL: string }> } {
  const paths: Record<string, { serverRelativeURL: string }> = {};
  for (const [path, { hash }] of Object.entries(documents()))
    if (!isV2(path)) paths[path] = { serverRelativeURL: `/openapi/v3/${path}?hash=${hash}` };
  return { paths };
}

/** Whether the path is the v2 document, which covers all groups and is not in the v3 index. */
export function isV2(path: string): boolean {
  return path === 'v2' || path === 'v2.protobuf';
}

/**
 * `path` is what follows `/openapi/v3/` (`apis/apps/v1`), or `v2` or `v2.protobuf`. Returns undefined for an unknown
 * path. Takes about a millisecond.
 */
export function openApiDocument(path: string): OpenApiDocument | undefined {
  const known = Object.hasOwn(documents(), path) ? documents()[path] : undefined;
  return known && { gzipped: loadArtifact(known.file), hash: known.hash, size: known.size };
}
