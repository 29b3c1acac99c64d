/** Locates the kubectl that `npm test` found or fetched. */
import { spawnSync } from 'node:child_process';

/** Returns the binary, or the reason why there is none. Outside of `npm test` it searches the PATH. */
export function findKubectl(): { readonly binary: string } | { readonly binary: undefined; readonly why: string } {
  const { TROUPE_TEST_KUBECTL: binary, TROUPE_TEST_KUBECTL_ABSENT: why } = process.env;
  if (binary) return { binary };
  if (why) return { binary: undefined, why };
  const { error } = spawnSync('kubectl', ['version', '--client'], { stdio: 'ignore' });
  return error ? { binary: undefined, why: `no kubectl is on the PATH: ${error.message}` } : { binary: 'kubectl' };
}
