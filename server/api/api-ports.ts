/** Which ports the API may listen on, best first. Pure. */

const defaultPort = 6443;
const nextPortsTried = 20;

/** A port that was asked for is the only one. Otherwise the last start's comes first, because copies of the kubeconfig name it; 0, any free one, comes last. */
export function apiPortsOf(asked: number | undefined, lastPort: number | undefined): readonly number[] {
  if (asked !== undefined) return [asked];
  const usual = Array.from({ length: nextPortsTried }, (_, i) => defaultPort + i);
  return [...new Set([lastPort ?? defaultPort, ...usual, 0])];
}
