/** The proxy subresource of nodes, pods and services, for all HTTP methods. */
import { unescape as decoded } from 'node:querystring';
import type { Duplex } from 'node:stream';
import type { ApiResponse } from '../api-request.js';
import { NotImplementedError } from '../http-errors.js';
import type { ProxyCall, RequestProxy } from '../proxy-port.js';
import { splitTarget } from '../query.js';
import type { ResourceCall } from '../resource-call.js';
import { admitUnstored } from './admit-unstored.js';
import { proxyTargetOf } from './proxy-target.js';

function proxyOf({ deps }: ResourceCall): RequestProxy {
  if (!deps.proxy) throw new NotImplementedError('proxies are not supported by this server');
  return deps.proxy;
}

/** Admission runs first, so that a rejected client does not learn whether the target exists. */
async function proxyCallOf(call: ResourceCall): Promise<ProxyCall> {
  const { request, path, definition } = call;
  const { rest } = path;
  const below = rest === undefined ? {} : { path: `/${decoded(rest)}` };
  await admitUnstored(call, 'CONNECT', { kind: `${definition.kind}ProxyOptions`, apiVersion: 'v1', ...below });
  const { path: whole, query } = splitTarget(request.target);
  const prefix = rest === undefined ? whole : whole.slice(0, -rest.length - 1);
  const requestedPath = `/${rest ?? ''}${query === '' ? '' : `?${query}`}`;
  return { request, user: call.user, target: await proxyTargetOf(call), prefix, path: requestedPath };
}

/** Redirects `…/proxy` to `…/proxy/`, because relative links work only with the trailing slash. */
function toRoot({ request, path }: ResourceCall): ApiResponse | undefined {
  if (path.rest !== undefined || (request.method !== 'GET' && request.method !== 'HEAD')) return undefined;
  const { path: whole, query } = splitTarget(request.target);
  return { status: 301, headers: { location: `${whole}/${query === '' ? '' : `?${query}`}` }, body: new Uint8Array() };
}

export async function proxyRequest(call: ResourceCall): Promise<ApiResponse> {
  const proxy = proxyOf(call);
  const next = await proxyCallOf(call);
  return toRoot(call) ?? proxy.pass(next);
}

export async function proxyUpgrade(call: ResourceCall, socket: Duplex, head: Uint8Array): Promise<void> {
  const proxy = proxyOf(call);
  await proxy.upgrade(await proxyCallOf(call), socket, head);
}
