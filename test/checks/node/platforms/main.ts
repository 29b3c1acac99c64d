/** `npm run check -- platforms CASE…` runs the main job on imitations of the machines that users have. */
import type { Platform } from '../../../harness/platforms/platform.js';
import { runCases } from '../../../harness/platforms/run-cases.js';

/** The files in cases/, with the slowest last. */
const CASES = [
  'new-docker',
  'podman',
  'containerd',
  'containerd-debian-12',
  'containerd-descriptors',
  'containerd-kills',
  'runtime-change',
  'containerd-fleet',
  'dra',
  'dra-docker',
  'desktop',
  'non-root',
  'laptop',
  'firewalld',
  'input-drop',
  'virtual-machine-containerd',
  'virtual-machine-non-root',
  'virtual-machine',
];

await runCases(CASES, async (name) => ((await import(`./cases/${name}.js`)) as { platform: Platform }).platform);
