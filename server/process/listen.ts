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
