/** Downloads one file into memory, through `HTTPS_PROXY` if it is set. */
import http, { type IncomingMessage } from 'node:http';
import https from 'node:https';
import { isIP } from 'node:net';

export interface DownloadOptions {
  readonly bytesMax: number;
  /** `totalBytes` is undefined if the server does not announce it. */
  readonly onProgress?: (bytes: number, totalBytes: number | undefined) => void;
}

const REDIRECTS_MAX = 5;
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
  if (statusCode < 300 || statusCode > 399 || !headers.location)
    throw new Error(`the server responded with ${statusCode} ${statusMessage}`);
  if (redirects === REDIRECTS_MAX) throw new Error(`more than ${REDIRECTS_MAX} redirects`);
  const next = new URL(headers.location, url);
  if (url.protocol === 'https:' && next.protocol !== 'https:') throw new Error('it redirects to a URL without HTTPS');
  return follow(next, redirects + 1);
}

const isLoopback = ({ hostname }: URL): boolean =>
  ['localhost', '[::1]'].includes(hostname) || (isIP(hostname) === 4 && hostname.startsWith('127.'));

function request(url: URL): Promise<IncomingMessage> {
  const isSecure = url.protocol === 'https:';
  // Over plain HTTP, an attacker could replace a file together with its checksum.
  if (!isSecure && !(url.protocol === 'http:' && isLoopback(url)))
    throw new Error('only HTTPS is allowed, except on the loopback address');
  const agent = isSecure && !isLoopback(url) && new https.Agent({ proxyEnv: process.env, timeout: SILENCE_MS });
  return new Promise((resolve, reject) => {
    let response: IncomingMessage | undefined;
    const sent = (isSecure ? https : http).get(url, { agent, timeout: SILENCE_MS }, (received) =>
      resolve((response = received)),
    );
    sent.on('timeout', () => (response ?? sent).destroy(new Error(`no data for ${SILENCE_MS / 1000} s`)));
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
