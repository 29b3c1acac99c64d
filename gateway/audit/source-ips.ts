/** Where a request says that it comes from: the proxies' word first, which anybody could write, and the connection's own address last. Pure. */
import { ipText, parseIp } from '../../schemas/meta/ip-address.js';
import { type ApiRequest, headerOf } from '../api-request.js';

/** Clients choose the header's length. */
const ADDRESSES_MAX = 32;

const plain = (address: string): string => address.trim().replace(/^::ffff:(?=\d+\.)/i, '');

/** The address in its canonical form, or nothing for what Kubernetes does not read as one. */
function addressIn(text: string): string[] {
  const ip = parseIp(text.trim());
  return ip ? [ipText(ip)] : [];
}

export function sourceIps(request: ApiRequest, remote: string): readonly string[] {
  const forwarded = headerOf(request, 'x-forwarded-for');
  const real = headerOf(request, 'x-real-ip');
  if (forwarded === undefined && real === undefined) return remote ? [plain(remote)] : [];
  const ips = (forwarded ?? '').split(',', ADDRESSES_MAX).flatMap(addressIn);
  ips.push(...addressIn(real ?? '').filter((named) => !ips.includes(named)));
  const last = plain(remote);
  if (last && ips.at(-1) !== last) ips.push(last);
  return ips;
}
