/**
 * Preloaded into a server with `--expose-gc --import`. On SIGUSR2 it collects garbage and prints the bytes that remain,
 * which resident memory cannot tell from garbage.
 */
import { getHeapSpaceStatistics } from 'node:v8';

/** Machine code, and bytecode with its metadata. */
const CODE_SPACES = /^(code|trusted)_/;

process.on('SIGUSR2', () => {
  // The second collection frees what the first one's finalizers have released.
  for (let i = 0; i < 2; i++) globalThis.gc!();
  const { heapUsed, external } = process.memoryUsage();
  const code = getHeapSpaceStatistics()
    .filter(({ space_name }) => CODE_SPACES.test(space_name))
    .reduce((sum, space) => sum + space.space_used_size, 0);
  process.stdout.write(`buffer bytes: ${external}, code bytes: ${code}, retained bytes: ${heapUsed + external}\n`);
});
