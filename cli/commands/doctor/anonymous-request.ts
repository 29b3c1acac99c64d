/** Sends an unauthenticated request to the cluster's API. */
import type { X509Certificate } from 'node:crypto';
import { TLSSocket } from 'node:tls';
import type { ClusterClient } from '../../../client/cluster-client.js';
import { ApiConnections } from '../../../client/transport/api-connections.js';

const deadlineMs = 10_000;

export interface AnonymousResponse {
  readonly status: number;
  readonly certificate: X509Certificate | undefined;
}

/** Rejects if the server's certificate is not signed by the kubeconfig's CA. */
export async function requestAnonymously({ requests }: ClusterClient, target: string): Promise<AnonymousResponse> {
  const { url, tls, dial } = await requests.endpoint();
  const access = { url, dial, tls: { ca: tls.ca, servername: tls.servername } };
  // A resumed TLS session would show no certificate.
  const connections = new ApiConnections();
  try {
    const { socket, statusCode = 0 } = await connections.send(access, { method: 'GET', target, silenceMs: deadlineMs });
    return {
      status: statusCode,
      certificate: socket instanceof TLSSocket ? socket.getPeerX509Certificate() : undefined,
    };
  } finally {
    connections.close();
  }
}
