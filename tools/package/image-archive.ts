/**
 * Builds Troupe's container image as an archive for `docker load` or `podman load`. It contains Troupe and the Debian
 * packages that it runs. Building needs neither a container engine nor root.
 */
import { execFile } from 'node:child_process';
import {
  cpSync,
  createReadStream,
  createWriteStream,
  existsSync,
  globSync,
  mkdirSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { copyFile } from 'node:fs/promises';
import path from 'node:path';
import { pipeline } from 'node:stream/promises';
import { promisify } from 'node:util';
import { createGzip } from 'node:zlib';
import { machineSuite, withPackages } from '../debian-package.js';
import { stageInstalledFiles } from './debian-archive.js';
import type { Source } from './runtime-files.js';
import { archive, hashOf, seal } from './seal.js';

const run = promisify(execFile);

/** The tools that the node agent uses and a shell (`base`), and the servers that `troupe run` starts (`servers`). */
const base =
  'base-files base-passwd dash coreutils sed grep tar gzip util-linux mount passwd perl-base libatomic1 libstdc++6';
const servers = 'redis-server nats-server etcd-server haproxy iproute2 nftables';
export const DEBIAN_PACKAGES = `${base} ${servers}`.split(' ');
const links = { bin: 'usr/bin', sbin: 'usr/sbin', lib: 'usr/lib', lib64: 'usr/lib64' };
/** World-writable, so that the container can run as any user. A new volume inherits these permissions. */
const worldWritable = ['tmp', 'var/tmp', 'data'];
const unused = 'usr/share/{man,info,locale,lintian,bash-completion,zsh,vim,perl5,bug,doc/*/!(copyright)}';

/** Builds the image at `file`. `directory` is an empty staging directory. */
export async function makeImageArchive(source: Source, directory: string, file: string): Promise<void> {
  const [debianLayer, whole] = [path.join(directory, 'debian.tar'), `${file}.tar`];
  await makeDebianLayer(source, directory, debianLayer);
  await assembleImage(source, debianLayer, directory, whole);
  await pipeline(createReadStream(whole), createGzip(), createWriteStream(file));
  rmSync(whole);
}

/** Writes the image's first layer, which has nothing of Troupe, to `file`. */
export async function makeDebianLayer(source: Source, directory: string, file: string): Promise<void> {
  const debian = path.join(directory, 'debian');
  await unpackDebianPackages(debian);
  await seal(debian, source, worldWritable);
  await archive(debian, file);
}

/** Writes the uncompressed image to `file`. */
export async function assembleImage(
  source: Source,
  debianLayer: string,
  directory: string,
  file: string,
): Promise<void> {
  const [troupe, troupeLayer, image] = ['troupe', 'troupe.tar', 'image'].map((name) => path.join(directory, name));
  await stageInstalledFiles(source, troupe!);
  await seal(troupe!, source);
  await archive(troupe!, troupeLayer!);
  mkdirSync(image!);
  const layers = [await addLayer(debianLayer, image!), await addLayer(troupeLayer!, image!)];
  const config = JSON.stringify(configOf(source, layers));
  writeFileSync(path.join(image!, 'config.json'), config);
  const manifest = { Config: 'config.json', RepoTags: [`troupe:${source.version}`], Layers: layers.map(fileOf) };
  writeFileSync(path.join(image!, 'manifest.json'), JSON.stringify([manifest]));
  await seal(image!, source);
  await archive(image!, file);
}

const fileOf = (hash: string): string => `${hash}.tar`;

/** Returns the layer's hash. */
async function addLayer(layer: string, image: string): Promise<string> {
  const hash = await hashOf(layer);
  await copyFile(layer, path.join(image, fileOf(hash)));
  return hash;
}

/** Unpacks the Debian packages without configuring them, because that needs root and is not reproducible. */
async function unpackDebianPackages(directory: string): Promise<void> {
  const suite = machineSuite();
  if (suite === undefined)
    throw new Error(
      'cannot build the image on this system: downloading and verifying its Debian packages requires Debian',
    );
  for (const name of worldWritable) mkdirSync(path.join(directory, name), { recursive: true });
  for (const [name, target] of Object.entries(links)) {
    mkdirSync(path.join(directory, target), { recursive: true });
    symlinkSync(target, path.join(directory, name));
  }
  await withPackages(path.dirname(directory), { names: DEBIAN_PACKAGES, suite, has: '' }, async (archives) => {
    for (const one of archives) {
      const unpack = 'dpkg-deb --fsys-tarfile "$1" | tar -x --keep-directory-symlink --no-same-owner -C "$2"';
      await run('bash', ['-o', 'pipefail', '-c', unpack, 'unpack', one, directory]);
    }
    for (const one of archives) await listPackage(one, directory);
  });
  for (const name of globSync(unused, { cwd: directory })) rmSync(path.join(directory, name), { recursive: true });
  for (const name of ['passwd', 'group'])
    cpSync(path.join(directory, 'usr/share/base-passwd', `${name}.master`), path.join(directory, 'etc', name));
}

/** Scanners read this directory in images whose packages were unpacked without dpkg's database. */
async function listPackage(file: string, directory: string): Promise<void> {
  const { stdout: control } = await run('dpkg-deb', ['--field', file]);
  const name = /^Package: (.+)$/m.exec(control)![1]!;
  if (!existsSync(path.join(directory, 'usr/share/doc', name, 'copyright')))
    throw new Error(`cannot bundle the Debian package ${name}: it has no copyright file`);
  const list = path.join(directory, 'var/lib/dpkg/status.d');
  mkdirSync(list, { recursive: true });
  writeFileSync(path.join(list, name), control);
}

function configOf({ seconds, architecture }: Source, layers: readonly string[]) {
  return {
    architecture: architecture.debian,
    os: 'linux',
    created: new Date(seconds * 1_000).toISOString(),
    config: {
      // The script execs the server, so that `docker stop` causes a graceful shutdown.
      Entrypoint: ['/usr/bin/troupe'],
      Env: ['PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin'],
      WorkingDir: '/data',
    },
    rootfs: { type: 'layers', diff_ids: layers.map((hash) => `sha256:${hash}`) },
  };
}
