/** Times the requests of a typical client, one after another. */
import type { Pod } from '../../schemas/meta/object.js';
import type { H2Connection } from './h2-connection.js';
import { answerOf, post, put, remove } from './request.js';

/** The latencies in ms, by the description of the request. */
export type ApiLatencies = ReadonlyMap<string, number[]>;

const ROUNDS = 300;

/** `namespace` must have pods that are bound to nodes. Rejects if a request fails. */
export async function measureApiLatencies(connection: H2Connection, namespace: string): Promise<ApiLatencies> {
  const latencies = new Map<string, number[]>();
  const timed = async (request: string, send: () => Promise<unknown>): Promise<void> => {
    const startedMs = performance.now();
    await send();
    if (!latencies.has(request)) latencies.set(request, []);
    latencies.get(request)!.push(performance.now() - startedMs);
  };
  const [pods, configMaps] = ['pods', 'configmaps'].map((resource) => `/api/v1/namespaces/${namespace}/${resource}`);
  const { items } = (await answerOf(connection, `${pods}?limit=${ROUNDS}`)) as { items: readonly Pod[] };
  for (let round = 0; round < ROUNDS; round++) {
    const { metadata, spec } = items[round % items.length]!;
    const configMap = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: `probe-${round}` } };
    const path = `${configMaps}/probe-${round}`;
    await timed('Get of a pod', () => answerOf(connection, `${pods}/${metadata.name}`));
    await timed('List of 100 pods of a namespace', () => answerOf(connection, `${pods}?limit=100`));
    await timed("List of a node's pods", () =>
      answerOf(connection, `/api/v1/pods?fieldSelector=spec.nodeName%3D${spec?.nodeName}`),
    );
    await timed('Create of a ConfigMap', () => post(connection, configMaps!, configMap));
    await timed('Update of a ConfigMap', () => put(connection, path, { ...configMap, data: { key: 'value' } }));
    await timed('Delete of a ConfigMap', () => remove(connection, path));
  }
  return latencies;
}
