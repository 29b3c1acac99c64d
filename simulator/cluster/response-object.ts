/** Parses a response for a simulated client: an object, or the page that is returned for a path without an API. */
import type { ApiResponse } from '../../gateway/api-request.js';
import type { KubeObject } from '../../schemas/meta/object.js';

export function responseObject(response: ApiResponse): KubeObject {
  const { body = [], headers } = response as { body?: Uint8Array | readonly Uint8Array[]; headers: object };
  const text = (body instanceof Uint8Array ? Buffer.from(body) : Buffer.concat(body as Uint8Array[])).toString();
  const isJson = (headers as Record<string, string>)['content-type']?.startsWith('application/json');
  return (isJson ? JSON.parse(text) : { kind: 'Status', message: text.trim() }) as KubeObject;
}
