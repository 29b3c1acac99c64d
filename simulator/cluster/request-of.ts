/** Builds an administrator's request to the gateway's core. */
import type { ApiRequest } from '../../gateway/api-request.js';

const ADMIN = { name: 'kubernetes-admin', groups: ['system:masters', 'system:authenticated'] };

export function requestOf(method: string, target: string, body: object | undefined, contentType: string): ApiRequest {
  const bytes = body === undefined ? undefined : Buffer.from(JSON.stringify(body));
  const headers = bytes ? { 'content-type': contentType, 'content-length': String(bytes.length) } : {};
  return { method, target, headers: { accept: 'application/json', ...headers }, body: bytes, identity: ADMIN };
}
