/** Calls the server that an AlertReceiver or a PrometheusMetric names. */
import type { Bus } from '../../bus/bus.js';
import { keyOf, type Secret } from '../../schemas/meta/object.js';
import { DESTINATION_SECRETS_NAMESPACE, type DestinationSpec } from '../../schemas/monitoring/destination-schema.js';
import type { Random } from '../process/random.js';
import type { ResourceCaches } from '../views/resource-cache.js';
import { resolveEndpoints } from './endpoints.js';
import { explainRefusal } from './explain-refusal.js';
import { type HttpsResponse, httpsCall } from './https-call.js';
import { parseRequestUrl } from './request-url.js';

export interface DestinationDependencies {
  readonly bus: Pick<Bus, 'openStream'>;
  readonly caches: ResourceCaches;
  readonly random: Pick<Random, 'next'>;
}

export interface DestinationRequest {
  /** Appended to the URL's path. */
  readonly path: string;
  readonly contentType: string;
  readonly body: string;
  readonly timeoutMs: number;
  /** Tests the Secret, the address and the certificate, and posts nothing. */
  readonly onlyConnects?: boolean;
}

export type DestinationResponse = Omit<HttpsResponse, 'body'> & {
  readonly body: string;
  /**
   * The server's reason for a failure, without credentials. Only for a URL from a Secret: otherwise a user who may write
   * the spec could read the responses of any server that the control plane reaches.
   */
  readonly explanation?: string;
};

export type CallDestination = (to: DestinationSpec, request: DestinationRequest) => Promise<DestinationResponse>;

const RESPONSE_BYTES_MAX = 1024 ** 2;
const SERVICE_HOST = /^([^.]+)\.([^.]+)\.svc(?:\.cluster\.local)?\.?$/;

/** Posts the request. Rejects with an Error that contains neither the URL nor the credentials. */
export async function callDestination(
  { bus, caches, random }: DestinationDependencies,
  spec: DestinationSpec,
  { path, contentType, body, timeoutMs, onlyConnects }: DestinationRequest,
): ReturnType<CallDestination> {
  const secret = await readSecret(caches, spec.secretName);
  if (spec.url && secret('url'))
    throw new Error(`both spec.url and the Secret ${spec.secretName} have a URL; remove one`);
  const base = spec.url ?? secret('url') ?? '';
  if (!/^https?:\/\/[^\s/@#?]+(\/[^\s#]*)?$/.test(base))
    throw new Error(`the Secret ${spec.secretName} needs the key url, with an http or https URL without user name`);
  const url = path === '' ? base : base.replace(/\/?(?=\?|$)/, path);
  const authorization = secret('authorization');
  try {
    const { hostname, port } = parseRequestUrl(url);
    const [, name, namespace] = SERVICE_HOST.exec(hostname) ?? [];
    const [to, ...others] = name && namespace ? await resolveEndpoints({ namespace, name, port }, caches, random) : [];
    const headers = { 'content-type': contentType, ...(authorization && { authorization }) };
    const limits = { timeoutMs, responseBytesMax: RESPONSE_BYTES_MAX };
    const tls = { ca: secret('ca.crt') };
    const response = await httpsCall(bus, {
      method: 'POST',
      url,
      to,
      others,
      tls,
      headers,
      body: Buffer.from(body),
      onlyConnects,
      ...limits,
    });
    const text = response.body.toString();
    if (response.status < 400 || spec.url) return { ...response, body: text };
    // The word after the scheme is a secret, however short it is.
    const secrets = [url, ...(authorization?.split(' ').slice(-1) ?? []), authorization ?? ''];
    return { ...response, body: text, explanation: explainRefusal(text, secrets) };
  } catch (error) {
    throw new Error((error as Error).message.replace(`Post "${url}": `, '').replaceAll(url, 'URL'));
  }
}

/** Values are trimmed, because files end with a newline and may start with a byte order mark. */
async function readSecret(
  caches: ResourceCaches,
  name: string | undefined,
): Promise<(key: string) => string | undefined> {
  if (name === undefined) return () => undefined;
  const secret = (await caches.of('secrets')).get(keyOf(DESTINATION_SECRETS_NAMESPACE, name))?.object as
    | Secret
    | undefined;
  if (!secret) throw new Error(`the Secret ${name} does not exist in the namespace ${DESTINATION_SECRETS_NAMESPACE}`);
  const read = (key: string) =>
    Buffer.from(secret.data?.[key] ?? '', 'base64')
      .toString()
      .trim() || undefined;
  if (!['url', 'authorization', 'ca.crt'].some(read))
    throw new Error(`the Secret ${name} has none of the keys url, authorization and ca.crt`);
  return read;
}
