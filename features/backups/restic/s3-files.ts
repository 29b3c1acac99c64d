/** Lists and deletes the objects below a path of the target, with requests that have AWS Signature Version 4. */
import { once } from 'node:events';
import http, { type IncomingMessage, type OutgoingHttpHeaders } from 'node:http';
import aws4 from 'aws4';
import { routeHttp } from '../../../bus/dial/dial.js';
import { endpointOf } from '../../../bus/dial/proxy.js';
import { processProxy } from '../../../runtime/process/process-proxy.js';
import type { RepositoryAccess } from '../../../schemas/messages/backup-jobs.js';
import { CA_CERTIFICATE, locationOf } from './target.js';

/** One page of a listing has 1,000 objects. */
const BODY_CHARACTERS_MAX = 2_000_000;
const PAGES_MAX = 100;

/** `list` returns only the first page, in which `config` and `data` precede `keys`. */
export function s3Files(access: RepositoryAccess, signal: AbortSignal) {
  const { credentials } = access;
  const base = new URL(locationOf(access).replace(/^s3:(https?:\/\/)?/, (_, scheme = 'https://') => scheme));
  const [bucket, ...names] = base.pathname.split('/').filter(Boolean);
  const prefix = `${names.join('/')}/`;
  const send = async (method: string, path: string, knownRegion?: string): Promise<string> => {
    const region = knownRegion ?? (credentials['AWS_DEFAULT_REGION'] || credentials['AWS_REGION'] || 'us-east-1');
    const url = new URL(`/${bucket}/${path}`, base);
    if (url.host === 's3.amazonaws.com') url.host = `s3.${region}.amazonaws.com`;
    const route = routeHttp(
      endpointOf(url),
      url.protocol === 'https:' ? { ca: credentials[CA_CERTIFICATE] } : undefined,
      processProxy(),
    );
    const socket = await route.dial({ signal });
    const headers = { ...route.headers, ...sign(method, url, region, credentials) };
    const request = http.request({
      method,
      path: route.pathPrefix + url.pathname + url.search,
      headers,
      signal,
      createConnection: () => socket,
    });
    const [response] = (await once(request.on('error', () => {}).end(), 'response')) as [IncomingMessage];
    let body = '';
    for await (const chunk of response)
      if ((body += chunk).length > BODY_CHARACTERS_MAX) throw new Error('the response is too long');
    if (response.statusCode! < 300) return body;
    const wanted = String(response.headers['x-amz-bucket-region'] ?? /<Region>([\w-]+)</.exec(body)?.[1] ?? '');
    if (!knownRegion && /^[\w-]+$/.test(wanted)) return send(method, path, wanted);
    throw new Error(`the server responded with ${response.statusCode}`);
  };
  return {
    list: async (): Promise<string[]> =>
      [...(await send('GET', `?list-type=2&prefix=${encodeURIComponent(prefix)}`)).matchAll(/<Key>([^<]*)</g)].map(
        ([, key]) => key!.slice(prefix.length),
      ),
    async directories(path: string): Promise<string[]> {
      const names: string[] = [];
      let next = '';
      for (let page = 0; page < PAGES_MAX; page++) {
        const body = await send('GET', `?${next}delimiter=%2F&list-type=2&prefix=${encodeURIComponent(prefix + path)}`);
        for (const [, found] of body.matchAll(/<Prefix>([^<]*)</g))
          names.push(found!.slice((prefix + path).length, -1));
        const token = /<NextContinuationToken>([^<]+)</.exec(body)?.[1];
        if (!token) return names.filter(Boolean);
        next = `continuation-token=${encodeURIComponent(token)}&`;
      }
      throw new Error(`${prefix}${path} has more than ${PAGES_MAX} pages of entries`);
    },
    remove: (path: string): Promise<string> =>
      send('DELETE', (prefix + path).split('/').map(encodeURIComponent).join('/')),
  };
}

/** Returns the headers of a request without a body. */
function sign(
  method: string,
  url: URL,
  region: string,
  credentials: RepositoryAccess['credentials'],
): OutgoingHttpHeaders | undefined {
  const { AWS_ACCESS_KEY_ID: accessKeyId, AWS_SECRET_ACCESS_KEY: secretAccessKey, AWS_SESSION_TOKEN } = credentials;
  const request = { service: 's3', region, method, host: url.host, path: url.pathname + url.search };
  return aws4.sign(request, { accessKeyId, secretAccessKey, sessionToken: AWS_SESSION_TOKEN }).headers;
}
