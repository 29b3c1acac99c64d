/** The API as a pod reaches it, with its service account. */
import { readFile } from 'node:fs/promises';
import type { ApiEndpoint } from './transport/api-endpoint.js';

const ACCOUNT = '/var/run/secrets/kubernetes.io/serviceaccount';

/** The node replaces the token before it expires. */
export const podEndpoint: ApiEndpoint = async () => {
  const { KUBERNETES_SERVICE_HOST: host = '', KUBERNETES_SERVICE_PORT: port = '443' } = process.env;
  const [ca, token] = await Promise.all([readFile(`${ACCOUNT}/ca.crt`), readFile(`${ACCOUNT}/token`, 'utf8')]);
  const url = `https://${host.includes(':') ? `[${host}]` : host}:${port}`;
  return { url, tls: { ca }, authorization: `Bearer ${token.trim()}` };
};
