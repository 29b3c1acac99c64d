/** Connects an engine's protocol to the network, on a host or on a node that sends directly. */
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import type { Bus } from '../../../bus/bus.js';
import type { SinkCredentials, SinkTarget } from '../../../schemas/log-sinks/log-sink.js';
import type { Clock } from '../../../runtime/process/clock.js';
import { ConnectionPool } from '../../../runtime/services/connection-pool.js';
import type { Destination } from '../../../runtime/services/destination.js';
import type { ServiceReference } from '../../../runtime/services/endpoints.js';
import { type HttpsResponse, httpsCall } from '../../../runtime/services/https-call.js';
import { parseRequestUrl } from '../../../runtime/services/request-url.js';
import { RetryAfter } from '../../../runtime/services/retry-after.js';
import { BulkEngine } from './bulk-engine.js';
import type { Engine, EngineHttp } from './engine.js';
import { OtlpEngine } from './otlp-engine.js';

export interface EngineNetwork {
  readonly bus: Pick<Bus, 'openStream'>;
  readonly clock: Clock;
  /** Absent on nodes. Throws an Error that says what is missing. */
  readonly resolveService?: (service: ServiceReference) => Promise<readonly [Destination, ...Destination[]]>;
}

export type ConnectEngine = (target: SinkTarget, credentials: SinkCredentials, network: EngineNetwork) => Engine;

const REQUEST_MS = 30_000;
/** Fits an error for each item of the largest request. */
const RESPONSE_BYTES_MAX = 8 * 1024 * 1024;
const SERVICE_HOST = /^([^.]+)\.([^.]+)\.svc(?:\.cluster\.local)?$/;

const compress = promisify(gzip);

export const createEngine = (target: SinkTarget, http: EngineHttp, clock: Clock): Engine =>
  target.type === 'OTLP' ? new OtlpEngine(target, http) : new BulkEngine(target, http, clock);

export const connectEngine: ConnectEngine = (target, { headers, tls }, { bus, clock, resolveService }) => {
  const pool = new ConnectionPool();
  const http: EngineHttp = async ({ method, url, body }) => {
    const { hostname, port } = parseRequestUrl(url);
    const [, name, namespace] = SERVICE_HOST.exec(hostname) ?? [];
    const [to, ...others] = name && namespace && resolveService ? await resolveService({ namespace, name, port }) : [];
    const content = body && { 'content-type': body.type, 'content-encoding': 'gzip' };
    return httpsCall(bus, {
      method,
      url,
      to,
      others,
      pool,
      tls,
      headers: { ...headers, ...content },
      ...(body && { body: await compress(body.bytes, { level: 1, chunkSize: 256 * 1024 }) }),
      timeoutMs: REQUEST_MS,
      responseBytesMax: RESPONSE_BYTES_MAX,
    }).catch((error: Error) => {
      throw new Error(error.message.replace(/\?filter_path=[^"]*/, ''));
    });
  };
  const retryAfter = new RetryAfter<HttpsResponse>(clock);
  return createEngine(target, (request) => retryAfter.call(() => http(request)), clock);
};
