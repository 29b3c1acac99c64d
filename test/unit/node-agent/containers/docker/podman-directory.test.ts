import { mkdirSync, mkdtempDisposableSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { directoryIn } from '../../../../../node-agent/containers/docker/podman-directory.js';

test("an image's symlinks resolve within the image, and a loop ends", async (t) => {
  using image = mkdtempDisposableSync(join(tmpdir(), 'troupe-image-'));
  const root = image.path;
  mkdirSync(join(root, 'srv/data'), { recursive: true });
  writeFileSync(join(root, 'file'), '');
  const links = { 'srv/absolute': '/srv/data', 'srv/up': '../../../srv', host: tmpdir(), loop: 'loop' };
  for (const [name, target] of Object.entries(links)) symlinkSync(target, join(root, name));
  for (const path of ['/srv/absolute/', '/srv/up/data', '/../srv/./data'])
    t.is(await directoryIn(root, path), join(root, 'srv/data'));
  for (const path of ['/host', '/loop', '/file', '/absent']) t.is(await directoryIn(root, path), undefined);
});
