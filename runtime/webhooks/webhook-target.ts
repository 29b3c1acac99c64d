/** Resolves a webhook's `clientConfig` to a destination: its URL, or the endpoints of its Service. */
import { posix } from 'node:path';
import { webhookConnections as limits } from '../../schemas/limits.js';
import type { Random } from '../process/random.js';
import { resolveEndpoints } from '../services/endpoints.js';
import { parseRequestUrl } from '../services/request-url.js';
import type { ResourceCaches } from '../views/resource-cache.js';
import type { WebhookRequest } from './post-json.js';

/** The `clientConfig` field of CustomResourceDefinitions and webhook configurations. */
export interface WebhookClientConfig {
  readonly url?: string;
  readonly service?: {
    readonly namespace: string;
    readonly name: string;
    readonly path?: string;
    readonly port?: number;
  };
  /** Base64-encoded PEM. */
  readonly caBundle?: string;
}

interface TargetDependencies {
  readonly caches: ResourceCaches;
  readonly random: Pick<Random, 'next'>;
}

/** Throws an Error if there is neither a URL nor a Service with a ready endpoint. */
export async function webhookTarget(
  { url, service, caBundle }: WebhookClientConfig,
  { caches, random }: TargetDependencies,
  timeoutMs: number,
): Promise<WebhookRequest> {
  const caPem = caBundle ? Buffer.from(caBundle, 'base64').toString().trim() || undefined : undefined;
  const timeout = `timeout=${Math.ceil(timeoutMs / 1000)}s`;
  if (url) return { ...urlTarget(url, timeout), caPem, timeoutMs };
  if (!service) throw new Error('webhook configuration must have either service or URL');
  const { namespace, name, path = '/', port = 443 } = service;
  const location = `https://${name}.${namespace}.svc:${port}${path.startsWith('/') ? path : `/${path}`}`;
  const called = `${location}?${timeout}`;
  const [to, ...others] = await resolveEndpoints({ namespace, name, port }, caches, random).catch((error: Error) => {
    throw new Error(`Post "${called}": ${error.message}`);
  });
  return { url: called, to, others: others.slice(0, limits.endpointsMax - 1), caPem, timeoutMs };
}

/** As in Kubernetes, dot segments of the path are resolved. */
function urlTarget(url: string, query: string): Pick<WebhookRequest, 'url'> {
  const { scheme, host, target } = parseRequestUrl(url);
  const path = posix.normalize(target);
  return { url: `${scheme}://${host}${path}${path.includes('?') ? '&' : '?'}${query}` };
}
