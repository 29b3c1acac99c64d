/** The ports to try for the API, in order of preference. Pure. */

export const DEFAULT_API_HOST = '127.0.0.1';
export const DEFAULT_API_PORT = 6443;
const nextPortsTried = 20;

/**
 * An explicitly requested port is the only candidate. Otherwise the last port used comes first, because copies of the
 * kubeconfig contain it, and 0 (any free port) comes last.
 */
export function apiPortsOf(requested: number | undefined, lastPort: number | undefined): readonly number[] {
  if (requested !== undefined) return [requested];
  const usual = Array.from({ length: nextPortsTried }, (_, i) => DEFAULT_API_PORT + i);
  return [...new Set([lastPort ?? DEFAULT_API_PORT, ...usual, 0])];
}
