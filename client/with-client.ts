/** Connects to a cluster for the duration of one piece of work. */
import { ClusterClient, type ConnectOptions } from './cluster-client.js';

export async function withClient<T>(options: ConnectOptions, work: (client: ClusterClient) => Promise<T>): Promise<T> {
  const client = await ClusterClient.connect(options);
  try {
    return await work(client);
  } finally {
    client.close();
  }
}
