/** Serves the gzipped OpenAPI documents from the build, and those of custom resources. */
import { promisify } from 'node:util';
import { gunzip } from 'node:zlib';
import { isV2, type OpenApiDocument, openApiDocument, openApiIndex } from '../../schemas/openapi/documents.js';
import type { ApiRequest, ApiResponse, ResponseHeaders } from '../api-request.js';
import { NotAcceptableError, UnknownPathError } from '../http-errors.js';
import { mediaRanges } from '../negotiation.js';
import type { Query } from '../query.js';
import { bytesResponse, JSON_TYPE, jsonResponse } from '../respond.js';
import type { CustomDocuments } from './custom-documents.js';
import type { DocumentPart } from './document-part.js';
import { isUnchanged } from './etagged.js';
import type { KindDefinition } from '../../schemas/kinds/kind.js';

const unpack = promisify(gunzip);
const NOTHING = new Uint8Array(0);
/** The media type that clients request. The response's type has `.` in place of `@`. */
const V2_PROTOBUF_ASKED = 'application/com.github.proto-openapi.spec.v2@v1.0+protobuf';
const V2_PROTOBUF = V2_PROTOBUF_ASKED.replace('@', '.');

/** Old clients accept only protobuf. A 406 makes them continue without the document. */
function checkAccept({ headers: { accept } }: ApiRequest): void {
  if (typeof accept !== 'string' || accept === '') return;
  if (mediaRanges(accept).some(({ type }) => type === JSON_TYPE || type === '*/*' || type === 'application/*')) return;
  throw new NotAcceptableError([JSON_TYPE]);
}

async function documentResponse(
  request: ApiRequest,
  document: OpenApiDocument,
  more: ResponseHeaders,
  type = JSON_TYPE,
): Promise<ApiResponse> {
  const etag = `"${document.hash}"`;
  const headers: ResponseHeaders = { etag, vary: 'Accept-Encoding, Accept', ...more };
  if (isUnchanged(request, etag)) return { status: 304, headers, body: NOTHING };
  const { 'accept-encoding': encodings } = request.headers;
  if (typeof encodings === 'string' && encodings.includes('gzip')) {
    return bytesResponse(200, document.gzipped, type, { ...headers, 'content-encoding': 'gzip' });
  }
  return bytesResponse(200, await unpack(document.gzipped), type, headers);
}

/**
 * Serves protobuf if the client accepts it: kubectl validates a `kind: List` against this document and accepts no other
 * format. `others` holds the parts from aggregated APIs, and `offered` the bundled kinds that are not stored yet.
 */
export async function openApiV2(
  request: ApiRequest,
  custom: CustomDocuments,
  others: readonly DocumentPart[],
  offered?: readonly KindDefinition[],
): Promise<ApiResponse> {
  const { accept } = request.headers;
  const types = typeof accept === 'string' ? mediaRanges(accept).map(({ type }) => type) : [];
  const protobuf =
    types.some((type) => type === V2_PROTOBUF_ASKED || type === V2_PROTOBUF) && custom.v2Protobuf(others, offered);
  if (protobuf) return documentResponse(request, protobuf, {}, V2_PROTOBUF);
  checkAccept(request);
  const document = (await custom.v2(others, offered)) ?? openApiDocument('v2');
  if (!document) throw new UnknownPathError();
  return documentResponse(request, document, {});
}

/** `remote` maps the document paths of aggregated APIs to their URLs. */
export function openApiV3Index(
  request: ApiRequest,
  custom: CustomDocuments,
  remote: Readonly<Record<string, string>>,
): ApiResponse {
  checkAccept(request);
  const { paths } = openApiIndex();
  for (const path of custom.paths())
    paths[path] = { serverRelativeURL: `/openapi/v3/${path}?hash=${custom.hash(path)}` };
  for (const [path, serverRelativeURL] of Object.entries(remote)) paths[path] = { serverRelativeURL };
  return jsonResponse(200, { paths });
}

/** `path` is the part after `/openapi/v3/`. A URL with the current hash is immutable; any other hash is redirected. */
export async function openApiV3(
  request: ApiRequest,
  path: string,
  query: Query,
  custom: CustomDocuments,
): Promise<ApiResponse> {
  checkAccept(request);
  const document = isV2(path) ? undefined : (openApiDocument(path) ?? custom.document(path));
  if (!document) throw new UnknownPathError();
  const hash = query.get('hash');
  if (hash === '') return documentResponse(request, document, {});
  if (hash !== document.hash) {
    const location = `/openapi/v3/${path}?hash=${document.hash}`;
    return { status: 301, headers: { location }, body: NOTHING };
  }
  return documentResponse(request, document, { 'cache-control': 'public, immutable' });
}
