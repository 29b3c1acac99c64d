/** Serves the bundled page from disk. Asset names contain a hash, and assets are stored gzipped. */
import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { promisify } from 'node:util';
import { gunzip } from 'node:zlib';
import { ServiceUnavailableError } from '../../../schemas/errors.js';
import { type ApiRequest, type ApiResponse, headerOf } from '../../../gateway/api-request.js';
import { NoPageError } from '../../../gateway/http-errors.js';
import { bytesResponse } from '../../../gateway/respond.js';
import { pagePolicy } from './request-guards.js';

const ASSET = /^\/assets\/([\w-][\w.-]*\.(js|css))$/;

/** Any path but an asset's gets the page, which does its own routing. Throws StatusError. */
export async function servePageFile(directory: string, request: ApiRequest, name: string): Promise<ApiResponse> {
  if (name.startsWith('/assets/')) return serveAsset(directory, request, name);
  const isLicenses = name === '/licenses.txt';
  const body = await readFile(path.join(directory, isLicenses ? name : 'index.html')).catch(() => {
    throw new ServiceUnavailableError("the dashboard's files are missing: reinstall Troupe, or run `npm run build`");
  });
  if (isLicenses) return bytesResponse(200, body, 'text/plain; charset=utf-8');
  const [, loader = ''] = body.toString().split(/<script type="module">|<\/script>/);
  const policy = pagePolicy(createHash('sha256').update(loader).digest('base64'));
  return bytesResponse(200, body, 'text/html; charset=utf-8', { 'content-security-policy': policy });
}

async function serveAsset(directory: string, request: ApiRequest, name: string): Promise<ApiResponse> {
  const [, file, extension] = ASSET.exec(name) ?? [];
  const gzipped = file && (await readFile(path.join(directory, 'assets', `${file}.gz`)).catch(() => undefined));
  if (!gzipped) throw new NoPageError();
  const type = `text/${extension === 'js' ? 'javascript' : 'css'}; charset=utf-8`;
  const headers = { 'cache-control': 'public, max-age=31536000, immutable', vary: 'Accept-Encoding' };
  if (/\bgzip\b/.test(headerOf(request, 'accept-encoding') ?? ''))
    return bytesResponse(200, gzipped, type, { ...headers, 'content-encoding': 'gzip' });
  return bytesResponse(200, await promisify(gunzip)(gzipped), type, headers);
}
