/** Where a cluster's API is, and the credentials for it. */
import type { TlsIdentity } from '../services/https-call.js';

export interface ApiAccess {
  /** Without a trailing slash. */
  readonly url: string;
  readonly tls: TlsIdentity & { readonly servername?: string | undefined };
  readonly authorization?: string | undefined;
}

/** Called for each request, because tokens expire. */
export type ApiEndpoint = () => Promise<ApiAccess>;
