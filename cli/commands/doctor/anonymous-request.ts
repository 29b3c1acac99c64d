/** Sends an unauthenticated request to the cluster's API. */
import type { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import https from 'node:https';
import { TLSSocket } from 'node:tls';
import type { KubeConfig } from '@kubernetes/client-node/dist/config.js';

const deadlineMs = 10_000;

export interface AnonymousResponse {
  readonly status: number;
  readonly certificate: X509Certificate | undefined;
}

/** Rejects if the server's certificate is not signed by the kubeconfig's CA. */
export function requestAnonymously(config: KubeConfig, where: string): Promise<AnonymousResponse> {
  const cluster = config.getCurrentCluster();
  const url = new URL((cluster?.server ?? '').replace(/\/$/, '') + where);
  return new Promise((resolve, reject) => {
    const options = { ca: readCa(cluster), agent: false, timeout: deadlineMs };
    const request = https.get(url, options, (response) => {
      const { socket, statusCode = 0 } = response;
      const certificate = socket instanceof TLSSocket ? socket.getPeerX509Certificate() : undefined;
      response.destroy();
      resolve({ status: statusCode, certificate });
    });
    request.on('timeout', () => request.destroy(new Error(`request to ${url.host} timed out`)));
    request.on('error', reject);
  });
}

export function readCa(cluster: { caData?: string; caFile?: string } | null): Buffer | undefined {
  if (cluster?.caData) return Buffer.from(cluster.caData, 'base64');
  return cluster?.caFile ? readFileSync(cluster.caFile) : undefined;
}
