/** Encodes canonical JSON in the negotiated format. */
import { parseJson } from '../schemas/encoding/parse-json.js';
import type { ApiRequest, BodyResponse, ResponseHeaders } from './api-request.js';
import { type Negotiated, negotiate } from './negotiation.js';
import { bytesResponse, errorResponse, JSON_TYPE } from './respond.js';

function toBuffer(body: Uint8Array | readonly Uint8Array[]): Buffer {
  return body instanceof Uint8Array
    ? Buffer.from(body.buffer, body.byteOffset, body.byteLength)
    : Buffer.concat(body as Uint8Array[]);
}

/** Compact JSON is passed through synchronously. YAML and indented JSON, which are rarely needed, are converted. */
export function encodeResponse(
  status: number,
  json: Uint8Array | readonly Uint8Array[],
  negotiated: Negotiated,
  headers?: ResponseHeaders,
): BodyResponse | Promise<BodyResponse> {
  const isUnchanged = negotiated.encoding === 'json' && !negotiated.pretty;
  return isUnchanged
    ? bytesResponse(status, json, JSON_TYPE, headers)
    : humanReadable(status, json, negotiated, headers);
}

async function humanReadable(
  status: number,
  json: Uint8Array | readonly Uint8Array[],
  negotiated: Negotiated,
  headers?: ResponseHeaders,
): Promise<BodyResponse> {
  const { value } = parseJson(toBuffer(json));
  if (negotiated.encoding === 'yaml') {
    const { yamlText } = await import('../schemas/openapi/yaml-text.js');
    return bytesResponse(status, Buffer.from(yamlText(value)), 'application/yaml', headers);
  }
  return bytesResponse(status, Buffer.from(`${JSON.stringify(value, undefined, 2)}\n`), JSON_TYPE, headers);
}

/** Encodes an error in the format that the client accepts, or as JSON if it accepts none of ours. Never rejects. */
export async function encodeErrorResponse(error: unknown, request: ApiRequest): Promise<BodyResponse> {
  const { status, headers, body } = errorResponse(error);
  if (headers['content-type'] !== JSON_TYPE) return { status, headers, body };
  const { 'content-type': _type, ...others } = headers;
  try {
    const [, pretty = ''] = /[?&]pretty=([^&]*)/.exec(request.target) ?? [];
    return await encodeResponse(status, body, negotiate(request, pretty, ['object']), others);
  } catch {
    return { status, headers, body };
  }
}
