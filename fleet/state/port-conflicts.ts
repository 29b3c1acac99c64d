import { once } from 'node:events';
import { createServer } from 'node:net';

/** `ports` maps each purpose to its port. Returns one line for each port that is in use, by default on any address. */
export async function findPortConflicts(
  ports: Readonly<Record<string, number>>,
  host?: string,
): Promise<readonly string[]> {
  const taken: string[] = [];
  for (const [what, port] of Object.entries(ports)) {
    const server = createServer().listen(port, host);
    const isFree = await once(server, 'listening').then(
      () => true,
      () => false,
    );
    server.close();
    if (!isFree) taken.push(`port ${port} (${what}) is in use: find the process with \`ss -ltnp sport = :${port}\``);
  }
  return taken;
}
