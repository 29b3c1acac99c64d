/**
 * An image registry: `image-registry.js [ADDRESS:]PORT [USER:PASSWORD [bearer]]`. Each image contains the machine's busybox
 * and as many MB of padding as its name ends with, such as `shop-70`. Images with other names do not exist.
 *
 * The first download of an image named `stalls…` stops halfway. A line of input moves all tags to new images. With
 * `bearer`, clients exchange the login for a token, and the password also serves as an identity token. An image named
 * `foreign…` exists only for the other of amd64 and arm64, but runs here, as if that were emulated.
 */
import { createHash, randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { text } from 'node:stream/consumers';
import { tarArchive } from '../../../node-agent/containers/tar-archive.js';

const TYPES = {
  manifest: 'application/vnd.docker.distribution.manifest.v2+json',
  list: 'application/vnd.docker.distribution.manifest.list.v2+json',
  config: 'application/vnd.docker.container.image.v1+json',
  layer: 'application/vnd.docker.image.rootfs.diff.tar',
} as const;

const contents = new Map<string, { readonly type: string; readonly content: Buffer }>();
/** Manifest digests by image name. */
const images = new Map<string, string>();
/** The layers whose next download stalls. */
const stalling = new Set<string>();

function keep(type: string, content: Buffer) {
  const digest = `sha256:${createHash('sha256').update(content).digest('hex')}`;
  contents.set(digest, { type, content });
  return { mediaType: type, size: content.length, digest };
}

function make(name: string): string {
  const padding = randomBytes(Number(name.split('-').at(-1)) * 1024 ** 2);
  const file = (path: string, content: Uint8Array) => ({ kind: 'file' as const, name: path, content, mode: 0o755 });
  const layer = keep(
    TYPES.layer,
    tarArchive([file('busybox', readFileSync('/bin/busybox')), file('padding', padding)]),
  );
  if (name.startsWith('stalls')) stalling.add(layer.digest);
  const rootfs = { type: 'layers', diff_ids: [layer.digest] };
  const isForeign = name.startsWith('foreign');
  const platform = { architecture: (process.arch === 'arm64') === isForeign ? 'amd64' : 'arm64', os: 'linux' };
  const about = { ...platform, config: {}, rootfs };
  const config = keep(TYPES.config, Buffer.from(JSON.stringify(about)));
  const manifest = { schemaVersion: 2, mediaType: TYPES.manifest, config, layers: [layer] };
  const kept = keep(TYPES.manifest, Buffer.from(JSON.stringify(manifest)));
  if (!isForeign) return kept.digest;
  const list = { schemaVersion: 2, mediaType: TYPES.list, manifests: [{ ...kept, platform }] };
  return keep(TYPES.list, Buffer.from(JSON.stringify(list))).digest;
}

function digestOf(name: string): string {
  const digest = images.get(name) ?? make(name);
  images.set(name, digest);
  return digest;
}

const [where = '', login, scheme] = process.argv.slice(2);
const [port, address = '127.0.0.1'] = where.split(':').reverse();

const TOKEN = 'granted';

async function serveToken(request: IncomingMessage, response: ServerResponse): Promise<void> {
  const form = new URLSearchParams(await text(request));
  const isValid =
    request.headers.authorization === `Basic ${btoa(login!)}` ||
    `${form.get('username')}:${form.get('password')}` === login ||
    form.get('refresh_token') === login!.split(':')[1];
  // The containerd image store passes on only the message, which has none of the usual words for a refusal.
  const errors = [{ code: 'UNAUTHORIZED', message: 'Your login has expired' }];
  response.writeHead(isValid ? 200 : 401, { 'content-type': 'application/json' });
  response.end(JSON.stringify(isValid ? { token: TOKEN, access_token: TOKEN } : { errors }));
}

createServer((request, response) => {
  const {
    url = '',
    method,
    headers: { authorization, host, range = '' },
  } = request;
  if (scheme && url.startsWith('/token')) return void serveToken(request, response);
  const challenge = scheme ? `Bearer realm="http://${host}/token",service="images"` : 'Basic realm="images"';
  if (login && authorization !== (scheme ? `Bearer ${TOKEN}` : `Basic ${btoa(login)}`))
    return void response.writeHead(401, { 'www-authenticate': challenge }).end();
  const [, name = '', reference = ''] = /^\/v2\/([^/]+)\/(?:manifests|blobs)\/([^?]+)/.exec(url) ?? [];
  if (/\D$/.test(name)) return void response.writeHead(404).end();
  const digest = reference.startsWith('sha256:') ? reference : name && digestOf(name);
  const { type, content } = contents.get(digest) ?? { type: 'application/json', content: Buffer.from('{}') };
  const from = Number(/^bytes=(\d+)-$/.exec(range)?.[1] ?? 0);
  response.writeHead(from > 0 ? 206 : 200, {
    'content-type': type,
    'content-length': content.length - from,
    ...(from > 0 && { 'content-range': `bytes ${from}-${content.length - 1}/${content.length}` }),
    ...(digest && { 'docker-content-digest': digest }),
  });
  if (method === 'HEAD') response.end();
  else if (stalling.delete(digest)) response.write(content.subarray(0, content.length / 2));
  else response.end(content.subarray(from));
}).listen(Number(port), address, () => console.log('listening'));

process.stdin.on('data', () => {
  images.clear();
  console.log('pushed');
});
