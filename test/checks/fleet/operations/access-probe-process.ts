/** Lists Secrets at each gateway with the token in TOKEN, and sends each status to its parent. Arguments: the URLs. */
import { get } from 'node:https';
import { setTimeout as pause } from 'node:timers/promises';

const EVERY_MS = 250;
const RESPONSE_MS = 2_000;

/** Resolves with undefined if the gateway is down. */
function listSecrets(server: string): Promise<number | undefined> {
  const options = {
    headers: { authorization: `Bearer ${process.env['TOKEN']}` },
    agent: false,
    rejectUnauthorized: false,
    signal: AbortSignal.timeout(RESPONSE_MS),
  };
  return new Promise((resolve) => {
    get(`${server}/api/v1/namespaces/kube-system/secrets?limit=1`, options, (response) => {
      response.on('error', () => {}).resume();
      resolve(response.statusCode);
    }).on('error', () => resolve(undefined));
  });
}

async function probe(server: string): Promise<void> {
  while (process.connected) {
    const status = await listSecrets(server);
    if (status !== undefined && process.connected) process.send!({ server, status });
    await pause(EVERY_MS);
  }
}

await Promise.all(process.argv.slice(2).map(probe));
