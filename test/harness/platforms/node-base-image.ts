/**
 * A stand-in for the public base image of the node's container: Debian 12 with this Node.js, and an apt repository on
 * its own disk. The real recipe then builds on it without a network.
 */
import { execFile, spawn } from 'node:child_process';
import { hash } from 'node:crypto';
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import type Docker from 'dockerode';
import { BASE_IMAGE } from '../../../server/node/container/base-image.js';
import { NODE_PACKAGES, SERVER_PACKAGES } from '../../../server/node/container/node-image.js';
import type { Progress } from '../../../server/process/progress.js';
import { withPackages } from '../../../tools/debian-package.js';
import { cachedDirectory, debianRoot } from './debian-root.js';

const run = promisify(execFile);

/** With the essential packages, these are what Debian's slim image has of the programs that the node uses. Node's image adds libatomic. */
const SLIM = ['apt', 'libatomic1', 'mount', 'login', 'bsdutils', 'ncurses-base'];

const PACKAGES = [...NODE_PACKAGES, ...SERVER_PACKAGES];

export const BASE_IMAGE_SETTING = 'ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

/** Returns the image's files as a tar archive, for `docker import`. */
export async function packBaseImage(progress: Progress): Promise<Readable> {
  const root = await debianRoot({ suite: 'bookworm', packages: SLIM, configure: true }, progress);
  const extras = await cachedDirectory(`node-base-${PACKAGES.join('-')}`, (into) =>
    progress.step("Fetching the packages of the node's image", () => fillRepository(into, root)),
  );
  const node = ['-C', path.dirname(process.execPath), '--transform=s,^node$,./usr/local/bin/node,', 'node'];
  const tar = spawn('tar', ['-c', '-C', root, '.', '-C', extras, './debs', './etc/apt/sources.list', ...node], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  return tar.stdout;
}

export async function importBaseImage(docker: Docker, progress: Progress): Promise<void> {
  const archive = await packBaseImage(progress);
  const [repo, tag] = BASE_IMAGE.split(':');
  const answer = await progress.step(`Importing a stand-in for ${BASE_IMAGE}`, async () =>
    text(await docker.importImage(archive, { repo, tag, changes: [BASE_IMAGE_SETTING] })),
  );
  if (!answer.includes('sha256:')) throw new Error(`failed to import ${BASE_IMAGE}: ${answer}`);
}

async function fillRepository(directory: string, root: string): Promise<void> {
  const has = readFileSync(path.join(root, 'var/lib/dpkg/status'), 'utf8');
  for (const name of ['debs', 'etc/apt']) mkdirSync(path.join(directory, name), { recursive: true });
  const entries: string[] = [];
  await withPackages(directory, { names: PACKAGES, suite: 'bookworm', has }, async (archives) => {
    for (const [index, archive] of archives.entries()) {
      cpSync(archive, path.join(directory, 'debs', `${index}.deb`));
      const { stdout: fields } = await run('dpkg-deb', ['--field', archive]);
      const bytes = readFileSync(archive);
      entries.push(`${fields}Filename: ./${index}.deb\nSize: ${bytes.length}\nSHA256: ${hash('sha256', bytes)}\n`);
    }
  });
  writeFileSync(path.join(directory, 'debs/Packages'), entries.join('\n'));
  writeFileSync(path.join(directory, 'etc/apt/sources.list'), 'deb [trusted=yes] file:/debs ./\n');
}
