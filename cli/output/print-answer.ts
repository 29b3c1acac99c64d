/** Queries a cluster, and prints the answer as JSON or as lines. */
import { ClusterClient, type ConnectOptions } from '../../client/cluster-client.js';
import { stdout } from '../../server/process/terminal.js';

export async function printAnswer(
  options: ConnectOptions & { readonly output?: 'json' },
  ask: (client: ClusterClient) => Promise<{ readonly status: object; readonly lines: readonly string[] }>,
): Promise<void> {
  const client = await ClusterClient.connect(options);
  try {
    const { status, lines } = await ask(client);
    if (options.output === 'json') stdout.json(status);
    else stdout.lines(lines);
  } finally {
    client.close();
  }
}
