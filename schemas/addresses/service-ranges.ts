/** The CIDRs from which Services get their cluster IPs, one per IP family. */
import { type IpRange, ipRangeText, ipText, overlaps, parseIpRange } from '../go/ip-address.js';

/** The name of the cluster's initial ServiceCIDR. Its IP families are those that Services can use. */
export const DEFAULT_SERVICE_CIDR = 'kubernetes';

/** The common Kubernetes default, and the range of every cluster that has none recorded. */
export const DEFAULT_SERVICE_RANGE = '10.96.0.0/12';
/** Tried in order. The last is reserved for benchmarking, so it is free even if all of 10.0.0.0/8 is in use. */
const CHOICES = [DEFAULT_SERVICE_RANGE, '10.112.0.0/12', '10.176.0.0/12', '10.240.0.0/12', '198.18.0.0/16'];
/** The default pod ranges of single-node and multi-node clusters. */
const POD_RANGES = ['10.200.0.0/13', '10.208.0.0/12'];
/** Ranges that cannot be routed. */
const UNROUTED = ['0.0.0.0/8', '127.0.0.0/8', '169.254.0.0/16', '224.0.0.0/3'];

/** A shorter prefix leaves too many addresses to search, and a longer one too few to use. */
const BITS = { IPv4: { min: 12, max: 24 }, IPv6: { min: 64, max: 120 } };

export interface ServiceRanges {
  readonly range: string;
  readonly range6?: string;
}

/**
 * Parses an IPv4 CIDR, optionally followed by a comma and an IPv6 CIDR, as kube-apiserver does. Returns a one-line
 * error message if the text is invalid.
 */
export function parseServiceRanges(text: string): ServiceRanges | string {
  const parts = text.split(',').map((part) => part.trim());
  const ranges = parts.flatMap((part) => parseIpRange(part) ?? []);
  const [four, six] = ranges;
  const invalid = parts.find((part) => parseIpRange(part) === undefined);
  if (invalid !== undefined)
    return `--service-cidr: ${JSON.stringify(invalid)} is not a CIDR such as ${DEFAULT_SERVICE_RANGE}`;
  const example = `use a form such as ${DEFAULT_SERVICE_RANGE},fd00:10:96::/112`;
  if (four?.family !== 'IPv4') return `--service-cidr: the first range must be IPv4; ${example}`;
  if (six?.family === 'IPv4' || ranges.length > 2)
    return `--service-cidr: only one IPv6 range may follow the IPv4 range; ${example}`;
  for (const { family, bits } of ranges) {
    const { min, max } = BITS[family];
    if (bits < min || bits > max)
      return `--service-cidr: the ${family} prefix length must be between /${min} and /${max}; ${example}`;
  }
  const [ofPods, unrouted] = [POD_RANGES, UNROUTED].map((list) => list.find((other) => overlapsCidr(other, four)));
  if (ofPods) return `--service-cidr: the range overlaps the pod range ${ofPods}; choose another`;
  if (unrouted) return `--service-cidr: the range overlaps ${unrouted}, which cannot be routed; choose another`;
  return { range: ipRangeText(four), ...(six && { range6: ipRangeText(six) }) };
}

/** Returns the first candidate that overlaps none of `taken`, or undefined if there is none. */
export const freeServiceRange = (taken: readonly IpRange[]): string | undefined =>
  CHOICES.find((choice) => !taken.some((other) => overlapsCidr(choice, other)));

const overlapsCidr = (text: string, other: IpRange): boolean => overlaps(parseIpRange(text)!, other);

/** The address of the Service default/kubernetes, which is the first in the range. */
export function apiServiceOf(range: string): { readonly host: string; readonly port: number } {
  const { family, base } = parseIpRange(range)!;
  return { host: ipText({ family, value: base + 1n }), port: 443 };
}

/** The Service through which pods reach the API. */
export const API_SERVICE_KEY = 'default/kubernetes';
