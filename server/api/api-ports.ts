/** The ports to try for the API, in order of preference. */

const defaultPort = 6443;
const nextPortsTried = 20;

/**
 * An explicitly requested port is the only candidate. Otherwise the last port used comes first, because copies of the
 * kubeconfig contain it, and 0 (any free port) comes last.
 */
export function apiPortsOf(requested: number | undefined, lastPort: number | undefined): readonly number[] {
  if (requested !== undefined) return [requested];
  const usual = Array.from({ length: nextPortsTried }, (_, i) => defaultPort + i);
  return [...new Set([lastPort ?? defaultPort, ...usual, 0])];
}

/** Tries the ports in order and resolves with the one it listens on. Throws the last port's error. */
export async function listen(
  server: { start(host: string, port: number): Promise<number> },
  host: string,
  ports: readonly number[],
): Promise<number> {
  for (const port of ports.slice(0, -1)) {
    try {
      return await server.start(host, port);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EADDRINUSE') throw error;
    }
  }
  return server.start(host, ports.at(-1)!);
}
