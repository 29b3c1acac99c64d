/** Gives containerd a sandbox image that is built locally, so that nothing has to be downloaded. */
import { Readable } from 'node:stream';
import { type Clock, sleep } from '../../runtime/process/clock.js';
import { imageArchive } from '../containers/image-archive.js';
import { pauseElf } from '../containers/pause-elf.js';
import { tarArchive } from '../containers/tar-archive.js';
import type { Ctr } from './ctr.js';
import type { CriImages } from './images.js';
import { architecture } from './machine-facts.js';

/** CRI learns of an imported image through an event. */
const POLL_MS = 20;
const POLLS_MAX = 250;

/** Idempotent. Throws RuntimeError. */
export async function ensureSandboxImage(name: string, ctr: Ctr, images: CriImages, clock: Clock): Promise<void> {
  if (await images.find(name)) return;
  const content = pauseElf(architecture() === 'arm64' ? 'aarch64' : 'x86_64');
  const layer = tarArchive([{ kind: 'file', name: 'pause', content, mode: 0o755 }]);
  const archive = imageArchive({ name, architecture: architecture(), layer, config: { Entrypoint: ['/pause'] } });
  await ctr.import(Readable.from([archive]));
  for (let poll = 0; poll < POLLS_MAX && !(await images.find(name)); poll++) await sleep(clock, POLL_MS);
}
