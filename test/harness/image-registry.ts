/**
 * An image registry: `image-registry.js [ADDRESS:]PORT [USER:PASSWORD]`. Each image contains the machine's busybox and
 * as many MB of padding as its name ends with, such as `shop-70`. Images with other names do not exist.
 */
import { createHash, randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tarArchive } from '../../node-agent/containers/tar-archive.js';

const TYPES = {
  manifest: 'application/vnd.docker.distribution.manifest.v2+json',
  config: 'application/vnd.docker.container.image.v1+json',
  layer: 'application/vnd.docker.image.rootfs.diff.tar',
} as const;

const contents = new Map<string, { readonly type: string; readonly content: Buffer }>();
/** Manifest digests by image name. */
const images = new Map<string, string>();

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
  const rootfs = { type: 'layers', diff_ids: [layer.digest] };
  const about = { architecture: process.arch === 'arm64' ? 'arm64' : 'amd64', os: 'linux', config: {}, rootfs };
  const config = keep(TYPES.config, Buffer.from(JSON.stringify(about)));
  const manifest = { schemaVersion: 2, mediaType: TYPES.manifest, config, layers: [layer] };
  return keep(TYPES.manifest, Buffer.from(JSON.stringify(manifest))).digest;
}

function digestOf(name: string): string {
  const digest = images.get(name) ?? make(name);
  images.set(name, digest);
  return digest;
}

const [where = '', login] = process.argv.slice(2);
const [port, address = '127.0.0.1'] = where.split(':').reverse();

createServer(({ url = '', method, headers: { authorization } }, response) => {
  if (login && authorization !== `Basic ${btoa(login)}`)
    return void response.writeHead(401, { 'www-authenticate': 'Basic realm="images"' }).end();
  const [, name = '', reference = ''] = /^\/v2\/([^/]+)\/(?:manifests|blobs)\/([^?]+)/.exec(url) ?? [];
  if (/\D$/.test(name)) return void response.writeHead(404).end();
  const digest = reference.startsWith('sha256:') ? reference : name && digestOf(name);
  const found = contents.get(digest) ?? { type: 'application/json', content: Buffer.from('{}') };
  const headers = { 'content-type': found.type, 'content-length': found.content.length };
  response.writeHead(200, { ...headers, ...(digest && { 'docker-content-digest': digest }) });
  response.end(method === 'HEAD' ? undefined : found.content);
}).listen(Number(port), address, () => console.log('listening'));
