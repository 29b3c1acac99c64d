/** Validates and formats the load balancer addresses in the status of a Service or an Ingress. */
import type { FieldError } from '../../errors.js';
import { forbidden, invalid, notSupported, pushInvalid, required } from '../../meta/field-errors.js';
import { parseIp } from '../../go/ip-address.js';
import { dns1123Subdomain } from '../../meta/names.js';
import type { Service } from '../../meta/object.js';
import { ratcheted } from '../ratcheting.js';
import { ipWarnings, looseIp } from './ip-rules.js';

interface Point {
  readonly ip?: string;
  readonly hostname?: string;
}

const IP_MODES = ['Proxy', 'VIP'];
const PATH = 'status.loadBalancer.ingress';

/** Formats the addresses for a printer column. */
export function loadBalancerText(points: readonly Point[] = []): string {
  const addresses = points.map(({ ip, hostname }) => ip || hostname || '').filter(Boolean);
  return [...new Set(addresses)].sort().join(',');
}

export function loadBalancerWarnings(points: readonly Point[] = []): string[] {
  return points.flatMap(({ ip }, i) => (ip ? ipWarnings(`${PATH}[${i}]`, ip) : []));
}

export function checkHostIsNoIp(errors: FieldError[], path: string, host: string): void {
  if (parseIp(host)) errors.push(ratcheted(invalid(path, host, 'must be a DNS name, not an IP address')));
}

function checkHostname(errors: FieldError[], path: string, hostname: string | undefined): void {
  if (!hostname) return;
  pushInvalid(errors, path, hostname, dns1123Subdomain(hostname));
  checkHostIsNoIp(errors, path, hostname);
}

export function ingressStatusErrors(points: readonly Point[] = []): FieldError[] {
  const errors: FieldError[] = [];
  for (const [i, { ip, hostname }] of points.entries()) {
    if (ip) pushInvalid(errors, `${PATH}[${i}].ip`, ip, looseIp(ip));
    checkHostname(errors, `${PATH}[${i}].hostname`, hostname);
  }
  return errors;
}

function checkIpMode(errors: FieldError[], path: string, ip: string | undefined, mode: string | undefined): void {
  if (mode === undefined) {
    if (ip) errors.push(required(path, 'must be specified when `ip` is set'));
  } else if (!ip) {
    errors.push(forbidden(path, 'may not be specified when `ip` is not set'));
  } else if (!IP_MODES.includes(mode)) {
    errors.push(notSupported(path, mode, IP_MODES));
  }
}

export function serviceStatusErrors({ spec, status }: Service): FieldError[] {
  const points = status?.loadBalancer?.ingress ?? [];
  if (spec?.type !== 'LoadBalancer' && points.length > 0) {
    return [forbidden(PATH, "may only be used when `spec.type` is 'LoadBalancer'")];
  }
  const errors: FieldError[] = [];
  for (const [i, { ip, ipMode, hostname }] of points.entries()) {
    if (ip) pushInvalid(errors, `${PATH}[${i}].ip`, ip, looseIp(ip));
    checkIpMode(errors, `${PATH}[${i}].ipMode`, ip, ipMode);
    checkHostname(errors, `${PATH}[${i}].hostname`, hostname);
  }
  return errors;
}
