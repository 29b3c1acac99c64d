/** Creates, uses and deletes the objects of one round. */
import { text } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import { type ClusterClient, ServerError } from '../../../../client/cluster-client.js';
import { deadlineFor } from '../../../harness/deadlines.js';
import { type RoundObject, roundObjects } from './round-objects.js';

const POLL_MS = 1_000;
const pathOf = ({ collection, body }: RoundObject): string => `${collection}/${body.metadata.name}`;

/** Even rounds leave their objects to the deletion of their namespace. Odd rounds use one that stays, with its Events. */
export async function churnRound(client: ClusterClient, round: number): Promise<void> {
  const name = `soak-${round}`;
  const objects = roundObjects(round, round % 2 === 0 ? name : 'default');
  const pathTo = (kind: string) => pathOf(objects.find(({ body }) => body.kind === kind)!);
  // A new namespace's service account, a quota's status and a new type take a moment.
  for (const { collection, body } of objects)
    await retry(`create ${collection}`, () =>
      client
        .json('POST', collection, { body })
        .catch(ignore(409))
        .then(() => true),
    );
  const watches = await Promise.all(objects.map(({ collection }) => client.open('GET', `${collection}?watch=true`)));
  for (const watch of watches) watch.on('error', () => {}).resume();
  for (const [kind, field, value] of [
    ['Pod', 'phase', 'Running'],
    ['Deployment', 'readyReplicas', 1],
    ['Job', 'succeeded', 1],
  ] as const)
    await retry(
      `run the ${kind} ${name}`,
      async () => (await client.get<{ status: Record<string, unknown> }>(pathTo(kind))).status[field] === value,
    );
  await retry('read a log', async () => text(await client.open('GET', `${pathTo('Pod')}/log`)));
  await retry('request a token', () =>
    client.json('POST', `${pathTo('ServiceAccount')}/token`, { body: { spec: {} } }),
  );
  await retry('read a schema', () => client.get(`/openapi/v3/apis/${name}.example.test/v1`));
  for (const watch of watches) watch.destroy();
  const paths = objects.map(pathOf).reverse();
  for (const path of paths.filter((one) => !one.includes(`/namespaces/${name}/`)))
    await retry(`delete ${path}`, () =>
      client
        .json('DELETE', `${path}?propagationPolicy=Background`)
        .catch(ignore(404))
        .then(() => true),
    );
  for (const path of paths)
    await retry(`see ${path} deleted`, async () => !(await client.get(path).catch(ignore(404))));
  await retry(
    'see all pods deleted',
    async () => (await client.get<{ items: unknown[] }>('/api/v1/pods')).items.length === 0,
  );
}

const ignore = (code: number) => (error: unknown) => {
  if (!(error instanceof ServerError) || error.status.code !== code) throw error;
};

/** Repeats `attempt` until its result is truthy. */
async function retry(what: string, attempt: () => Promise<unknown>): Promise<void> {
  let cause = 'timed out';
  for (const endMs = performance.now() + deadlineFor(60_000); performance.now() < endMs; await pause(POLL_MS)) {
    try {
      if (await attempt()) return;
    } catch (error) {
      cause = (error as Error).message;
      if (error instanceof ServerError && [400, 422].includes(error.status.code ?? 0)) break;
    }
  }
  throw new Error(`failed to ${what}: ${cause}`);
}
