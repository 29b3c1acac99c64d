/** Runs a full garbage collection, which stops the process for a time that grows with the live heap. */
export async function collectGarbage(): Promise<void> {
  const [{ setFlagsFromString }, { runInNewContext }] = await Promise.all([import('node:v8'), import('node:vm')]);
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as NodeJS.GCFunction;
  // V8 rejects cached code that was compiled under other flags.
  setFlagsFromString('--no-expose-gc');
  collect();
}
