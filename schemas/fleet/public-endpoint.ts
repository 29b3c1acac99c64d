/** A control-plane node's public endpoint: one HTTPS port through which remote workers join and reach NATS. */
import { isIPv4 } from 'node:net';
import { findExternalAddressProblem } from '../addresses/external-address.js';

export interface PublicEndpoint {
  /** The port on which the node listens. */
  readonly port: number;
  /** `HOST:PORT` as workers dial it, for a node behind NAT or a load balancer. Absent if they dial the node itself. */
  readonly address?: string | undefined;
  /** The IP address that `address` stood for when it was set. It is the default of the node's `--node-external-ip`. */
  readonly externalAddress?: string | undefined;
}

const isPort = (port: number): boolean => Number.isInteger(port) && port > 0 && port <= 65_535;
/** The last label starts with a letter, because URL parsers would otherwise read the name as an IPv4 address. */
const DNS_NAME = /^(?=.{1,253}$)([a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?\.)*[a-z]([-a-z0-9]{0,61}[a-z0-9])?$/;

/** Whether the text is `HOST:PORT` with a lowercase DNS name or an IPv4 address. */
export function isPublicAddress(text: string): boolean {
  const [, host = '', port] = /^(.+):([1-9]\d*)$/.exec(text) ?? [];
  return (isIPv4(host) || DNS_NAME.test(host)) && isPort(Number(port));
}

export function isPublicEndpoint(endpoint: PublicEndpoint | null): boolean {
  if (!endpoint || !isPort(endpoint.port)) return false;
  const { externalAddress: external } = endpoint;
  if (external !== undefined && (typeof external !== 'string' || findExternalAddressProblem(external))) return false;
  return endpoint.address === undefined || (typeof endpoint.address === 'string' && isPublicAddress(endpoint.address));
}

/** Tells the node agent the endpoint's port. A listener on any one address would keep the endpoint from binding it. */
export const PUBLIC_PORT_VARIABLE = 'TROUPE_PUBLIC_PORT';
