/**
 * Lists a request's source IPs: first those from proxy headers, which any client can forge, and last the connection's
 * remote address.
 */
import { ipText, parseIp } from '../../schemas/go/ip-address.js';
import { type ApiRequest, headerOf } from '../api-request.js';

/** Bounds the list, because the client controls the header's length. */
const ADDRESSES_MAX = 32;

const normalizeAddress = (address: string): string => address.trim().replace(/^::ffff:(?=\d+\.)/i, '');

/** Returns the address in canonical form, or an empty list if Kubernetes would not parse it. */
function addressIn(text: string): string[] {
  const ip = parseIp(text.trim());
  return ip ? [ipText(ip)] : [];
}

export function sourceIps(request: ApiRequest, remote: string): readonly string[] {
  const forwarded = headerOf(request, 'x-forwarded-for');
  const real = headerOf(request, 'x-real-ip');
  if (forwarded === undefined && real === undefined) return remote ? [normalizeAddress(remote)] : [];
  const ips = (forwarded ?? '').split(',', ADDRESSES_MAX).flatMap(addressIn);
  ips.push(...addressIn(real ?? '').filter((named) => !ips.includes(named)));
  const last = normalizeAddress(remote);
  if (last && ips.at(-1) !== last) ips.push(last);
  return ips;
}
