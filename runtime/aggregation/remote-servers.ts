/** Connects to extension API servers, authenticating with the front-proxy client certificate. */
import type { Bus } from '../../bus/bus.js';
import type { Random } from '../process/random.js';
import type { Destination } from '../services/destination.js';
import { resolveEndpoint } from '../services/endpoints.js';
import { type HttpsResponse, httpsCall, type TlsIdentity } from '../services/https-call.js';
import type { ResourceCaches } from '../views/resource-cache.js';
import { type RemoteApi, serverNameOf } from './remote-api.js';
import { type RemoteUser, userHeaders } from './remote-user.js';

/** All values are PEM-encoded. */
export interface FrontProxyCertificates {
  readonly caPem: string;
  readonly certificatePem: string;
  readonly keyPem: string;
}

/** Provides the front-proxy certificates. Their holder can impersonate any user. */
export interface FrontProxy {
  certificates(): Promise<FrontProxyCertificates>;
}

export interface RemoteServersDependencies {
  readonly bus: Pick<Bus, 'openStream'>;
  readonly caches: ResourceCaches;
  readonly random: Random;
  readonly frontProxy: FrontProxy;
}

export interface RemoteServer {
  readonly to: Destination;
  readonly tls: TlsIdentity & { readonly servername: string };
}

const REQUEST_TIMEOUT_MS = 5_000;

export class RemoteServers {
  constructor(private readonly dependencies: RemoteServersDependencies) {}

  /** Picks a ready endpoint of the API's Service. Throws an Error that says what is missing. */
  async resolve(api: RemoteApi): Promise<RemoteServer> {
    const { caches, random, frontProxy } = this.dependencies;
    const to = await resolveEndpoint(api.service, caches, random);
    const { certificatePem: cert, keyPem: key } = await frontProxy.certificates();
    const trust = api.skipsTlsVerify ? { rejectUnauthorized: false } : { ca: api.caPem };
    return { to, tls: { cert, key, servername: serverNameOf(api), ...trust } };
  }

  /** Makes a request on behalf of this process. Throws an Error if there is no response. */
  async request(
    api: RemoteApi,
    path: string,
    user: RemoteUser,
    method: 'GET' | 'DELETE' = 'GET',
    timeoutMs = REQUEST_TIMEOUT_MS,
  ): Promise<HttpsResponse> {
    const { to, tls } = await this.resolve(api);
    const url = `https://${serverNameOf(api)}:${api.service.port}${path}`;
    const headers = { ...userHeaders(user), accept: 'application/json' };
    return httpsCall(this.dependencies.bus, { method, url, to, tls, headers, timeoutMs });
  }
}
