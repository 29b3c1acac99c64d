/** Names the kernel's sets of pods. It is separate from pod-sets.ts, which also runs in browsers. */
import { hash } from 'node:crypto';
import type { PodSet } from './pod-sets.js';

/** Equal sets get the same name, whichever policy defines them. */
export const setName = (set: PodSet): string =>
  `${set.port ? 'ends' : 'pods'}_${hash('sha1', JSON.stringify(set)).slice(0, 12)}`;
