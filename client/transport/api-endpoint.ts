/** Where a cluster's API is, and the credentials for it. */
import type { OutgoingHttpHeaders } from 'node:http';
import type { TlsIdentity } from '../../runtime/services/https-call.js';

export interface ApiAccess {
  /** Without a trailing slash. */
  readonly url: string;
  readonly tls: TlsIdentity & { readonly servername?: string | undefined };
  readonly authorization?: string | undefined;
  /** The `Impersonate-*` headers that every request must have. */
  readonly impersonation?: Readonly<OutgoingHttpHeaders>;
}

/** Called for each request, because tokens expire. */
export type ApiEndpoint = () => Promise<ApiAccess>;
