/** An image with BusyBox, socat and OpenBSD's nc. It stands in for the conformance suite's two images. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import type { BusyboxImageOptions } from '../../../../../node-agent/containers/docker/local-image.js';
import type { Progress } from '../../../../../server/process/progress.js';
import { debianRoot } from '../../../../harness/platforms/debian-root.js';

/** BusyBox's shell would run its own nc. */
const PROGRAMS = {
  '/opt/bin/sh': '/bin/dash',
  '/opt/bin/socat': '/usr/bin/socat',
  '/opt/bin/nc': '/bin/nc.openbsd',
};

export async function networkTools(progress: Progress): Promise<BusyboxImageOptions> {
  const root = await debianRoot({ suite: 'bookworm', packages: ['socat', 'netcat-openbsd'] }, progress);
  const inRoot = (...command: string[]) => execFileSync('chroot', [root, ...command], { encoding: 'utf8' });
  const libraries = inRoot('ldd', ...Object.values(PROGRAMS)).match(/\/\S+(?= \(0x)/g) ?? [];
  const sources = { ...Object.fromEntries(libraries.map((library) => [library, library])), ...PROGRAMS };
  const files = Object.entries(sources).map(([name, source]) => {
    const content = readFileSync(path.join(root, inRoot('readlink', '-f', source).trim()));
    return [name, { content, executable: true }];
  });
  return { files: Object.fromEntries(files), changes: ['ENV PATH=/opt/bin:/bin'] };
}
