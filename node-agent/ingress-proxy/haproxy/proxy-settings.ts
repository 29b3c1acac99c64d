/** The settings of one node's proxy, which come from flags. */

export interface ProxySettings {
  /** CIDRs of proxies whose X-Forwarded-* headers are trusted. */
  readonly trustedProxies?: readonly string[] | undefined;
  /** CIDRs of load balancers that begin each connection with the PROXY protocol. */
  readonly proxyProtocol?: readonly string[] | undefined;
  /** The value of Strict-Transport-Security, or `off`. */
  readonly hsts?: string | undefined;
  /** The maximum total size of the headers of one request or response. */
  readonly headerBytesMax?: number | undefined;
  readonly headersMax?: number | undefined;
  /** Ingresses forward headers with underscores and dots in their names, as Gateways always do. */
  readonly allowsUnderscores?: boolean | undefined;
}

/** Without `includeSubDomains`, which would lock browsers out of sibling sites that have no certificate. */
export const DEFAULT_HSTS = 'max-age=31536000';
/** As nginx's four buffers of 8 kB. */
export const DEFAULT_HEADER_BYTES = 32 * 1_024;
export const DEFAULT_HEADERS = 256;
