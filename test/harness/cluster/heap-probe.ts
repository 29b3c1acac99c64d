/**
 * Preloaded into a server with `--expose-gc --import`. On SIGUSR2 it collects garbage and prints the bytes that remain,
 * which resident memory cannot tell from garbage.
 */
process.on('SIGUSR2', () => {
  // The second collection frees what the first one's finalizers have released.
  for (let i = 0; i < 2; i++) globalThis.gc!();
  const { heapUsed, external } = process.memoryUsage();
  process.stdout.write(`retained bytes: ${heapUsed + external}\n`);
});
