/** Troupe as a container image, which `docker load` and `podman load` take: Debian's packages that its processes run, and the program. Made without an engine, and without root. */
import { execFile } from 'node:child_process';
import {
  cpSync,
  createReadStream,
  createWriteStream,
  globSync,
  mkdirSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import path from 'node:path';
import { pipeline } from 'node:stream/promises';
import { promisify } from 'node:util';
import { createGzip } from 'node:zlib';
import { machineSuite, withPackages } from '../debian-package.js';
import { debianArchitecture } from './architecture.js';
import { layInstalled } from './debian-archive.js';
import type { Source } from './program-tree.js';
import { archive, hashOf, seal } from './seal.js';

const run = promisify(execFile);

/** What `troupe run` starts in a machine that is a container, what its node uses, and a shell. */
const base = 'base-files base-passwd dash coreutils sed grep tar gzip util-linux mount passwd perl-base libstdc++6';
const servers = 'redis-server nats-server etcd-server haproxy iproute2 nftables';
const links = { bin: 'usr/bin', sbin: 'usr/sbin', lib: 'usr/lib', lib64: 'usr/lib64' };
/** Whoever runs the containers may write there: a new volume takes these rights over. */
const forAll = ['tmp', 'var/tmp', 'data'];
const unused = 'usr/share/{man,info,locale,lintian,bash-completion,zsh,vim,perl5,bug,doc/*/!(copyright)}';

/** Resolves when the file is there. `folder` is empty, and is filled. */
export async function makeImageArchive(source: Source, folder: string, file: string): Promise<void> {
  const [debian, troupe, image] = ['debian', 'troupe', 'image'].map((name) => path.join(folder, name));
  await layDebian(debian!);
  await layInstalled(source, troupe!);
  mkdirSync(image!);
  const layers = [await layerOf(debian!, source, image!, forAll), await layerOf(troupe!, source, image!)];
  const config = JSON.stringify(configOf(source, layers));
  writeFileSync(path.join(image!, 'config.json'), config);
  const manifest = { Config: 'config.json', RepoTags: [`troupe:${source.version}`], Layers: layers.map(fileOf) };
  writeFileSync(path.join(image!, 'manifest.json'), JSON.stringify([manifest]));
  await seal(image!, source);
  const whole = `${file}.tar`;
  await archive(image!, whole);
  await pipeline(createReadStream(whole), createGzip(), createWriteStream(file));
  rmSync(whole);
}

const fileOf = (hash: string): string => `${hash}.tar`;

async function layerOf(folder: string, source: Source, image: string, open: readonly string[] = []): Promise<string> {
  await seal(folder, source, open);
  const layer = path.join(image, 'layer');
  await archive(folder, layer);
  const hash = await hashOf(layer);
  renameSync(layer, path.join(image, fileOf(hash)));
  return hash;
}

/** Debian's packages as they are unpacked: none of them is set up, since that takes root and what it makes differs each time. */
async function layDebian(folder: string): Promise<void> {
  const suite = machineSuite();
  if (suite === undefined)
    throw new Error('an image is made of Debian packages, which only Debian can fetch and verify');
  for (const name of forAll) mkdirSync(path.join(folder, name), { recursive: true });
  for (const [name, target] of Object.entries(links)) {
    mkdirSync(path.join(folder, target), { recursive: true });
    symlinkSync(target, path.join(folder, name));
  }
  await withPackages(
    path.dirname(folder),
    { names: `${base} ${servers}`.split(' '), suite, has: '' },
    async (archives) => {
      for (const one of archives) {
        const unpack = 'dpkg-deb --fsys-tarfile "$1" | tar -x --keep-directory-symlink --no-same-owner -C "$2"';
        await run('bash', ['-o', 'pipefail', '-c', unpack, 'unpack', one, folder]);
      }
    },
  );
  for (const name of globSync(unused, { cwd: folder })) rmSync(path.join(folder, name), { recursive: true });
  for (const name of ['passwd', 'group'])
    cpSync(path.join(folder, 'usr/share/base-passwd', `${name}.master`), path.join(folder, 'etc', name));
}

function configOf({ seconds }: Source, layers: readonly string[]) {
  return {
    architecture: debianArchitecture(),
    os: 'linux',
    created: new Date(seconds * 1_000).toISOString(),
    config: {
      // It becomes the server itself, so that `docker stop` is a leave and not a crash.
      Entrypoint: ['/usr/bin/troupe'],
      Env: ['PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin'],
      WorkingDir: '/data',
    },
    rootfs: { type: 'layers', diff_ids: layers.map((hash) => `sha256:${hash}`) },
  };
}
