/** Builds the image of `npm run package -- image`. To be quicker, it caches the Debian layer and does not compress. */
import { hash } from 'node:crypto';
import { mkdirSync, rmSync } from 'node:fs';
import path from 'node:path';
import { machineSuite } from '../../../../../tools/debian-package.js';
import { findArchitecture } from '../../../../../tools/package/architecture.js';
import { assembleImage, DEBIAN_PACKAGES, makeDebianLayer } from '../../../../../tools/package/image-archive.js';
import { readSource } from '../../../../../tools/package/runtime-files.js';
import { root } from '../../../../harness/source-rules.js';
import { cachedDirectory } from '../../../../harness/platforms/debian-root.js';

/** `directory` is created for staging, and removed again. The archive is next to it. */
export async function buildTroupeImage(directory: string): Promise<{ name: string; file: string }> {
  const source = await readSource(root, findArchitecture(process.arch));
  const key = `${machineSuite()}-image-layer-${hash('sha256', DEBIAN_PACKAGES.join()).slice(0, 8)}`;
  mkdirSync(directory);
  const cache = await cachedDirectory(key, (into) => makeDebianLayer(source, directory, path.join(into, 'layer.tar')));
  const file = `${directory}.tar`;
  await assembleImage(source, path.join(cache, 'layer.tar'), directory, file);
  rmSync(directory, { recursive: true });
  return { name: `troupe:${source.version}`, file };
}
