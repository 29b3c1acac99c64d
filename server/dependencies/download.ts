/** Downloads one file into memory, through `HTTPS_PROXY` if it is set. */
import http, { type IncomingMessage } from 'node:http';
import { urlToHttpOptions } from 'node:url';
import { routeHttp } from '../../bus/dial/dial.js';
import { endpointOf, isLoopback } from '../../bus/dial/proxy.js';
import { processProxy } from '../../runtime/process/process-proxy.js';
import { redirectOf } from '../../runtime/services/redirect.js';
import { USER_AGENT } from '../../schemas/release.js';

export interface DownloadOptions {
  readonly bytesMax: number;
  /** `totalBytes` is undefined if the server does not announce it. */
  readonly onProgress?: (bytes: number, totalBytes: number | undefined) => void;
}

/** A slow link may take long in all, but a connection that is silent for this long is dead. */
const SILENCE_MS = 30_000;

/** Rejects with one line, without the URL's credentials, unless the whole file arrives. */
export async function download(address: string, options: DownloadOptions): Promise<Buffer> {
  const url = new URL(address);
  try {
    return await readBody(await follow(url), options);
  } catch (error) {
    const { message, code } = error as NodeJS.ErrnoException;
    const cause = code === 'ECONNRESET' ? 'the connection was closed before the end of the file' : message || code;
    throw new Error(`failed to download ${url.origin}${url.pathname}: ${cause}`, { cause: error });
  }
}

async function follow(url: URL, redirects = 0): Promise<IncomingMessage> {
  const response = await request(url);
  const { statusCode = 0, statusMessage, headers } = response;
  if (statusCode === 200) return response;
  response.destroy();
  const next = redirectOf(url, statusCode, headers.location, redirects);
  if (!next) throw new Error(`the server responded with ${statusCode} ${statusMessage}`);
  return follow(next, redirects + 1);
}

async function request(url: URL): Promise<IncomingMessage> {
  const isSecure = url.protocol === 'https:';
  // Over plain HTTP, an attacker could replace a file together with its checksum.
  if (!isSecure && !(url.protocol === 'http:' && isLoopback(endpointOf(url))))
    throw new Error('only HTTPS is allowed, except on the loopback address');
  const { auth, path } = urlToHttpOptions(url);
  const route = routeHttp(endpointOf(url), isSecure ? {} : undefined, processProxy());
  const socket = await route.dial({ signal: AbortSignal.timeout(SILENCE_MS) });
  const headers = { host: url.host, 'user-agent': USER_AGENT };
  return new Promise((resolve, reject) => {
    let response: IncomingMessage | undefined;
    const sent = http.get({ auth, path, headers, createConnection: () => socket }, (received) =>
      resolve((response = received)),
    );
    socket.setTimeout(SILENCE_MS, () => (response ?? sent).destroy(new Error(`no data for ${SILENCE_MS / 1000} s`)));
    sent.on('error', reject);
  });
}

async function readBody(response: IncomingMessage, { bytesMax, onProgress }: DownloadOptions): Promise<Buffer> {
  const totalBytes = Number(response.headers['content-length']) || undefined;
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    if (Math.max(bytes, totalBytes ?? 0) > bytesMax) throw new Error(`it is larger than ${bytesMax} bytes`);
    chunks.push(chunk);
    onProgress?.(bytes, totalBytes);
  }
  return Buffer.concat(chunks);
}
