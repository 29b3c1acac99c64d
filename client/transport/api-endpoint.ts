/** Where a cluster's API is, and the credentials for it. */
import type { OutgoingHttpHeaders } from 'node:http';
import type { Socket } from 'node:net';
import type { TlsIdentity } from '../../runtime/services/https-call.js';

export interface ApiAccess {
  /** Without a trailing slash. */
  readonly url: string;
  readonly tls: TlsIdentity;
  readonly authorization?: string | undefined;
  /** The `Impersonate-*` headers that every request must have. */
  readonly impersonation?: Readonly<OutgoingHttpHeaders> | undefined;
  /** Opens a TCP connection to the server, if that takes a proxy. */
  readonly dial?: (() => Promise<Socket>) | undefined;
  /** Makes the endpoint get new credentials, because the server has rejected these. */
  readonly expire?: () => void;
}

/** Called for each request, because tokens expire. */
export type ApiEndpoint = () => Promise<ApiAccess>;
