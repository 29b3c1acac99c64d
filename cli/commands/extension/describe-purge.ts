/** Names what `troupe extension remove --purge` deletes together with the CRDs. */
import { ClusterClient, type ConnectOptions, ServerError } from '../../../client/cluster-client.js';
import { findOwnedClaims } from '../../../client/find-owned-claims.js';
import { pathOf, ResourceTypes } from '../../../client/resource-types.js';
import { type KubeObject, keyOfObject } from '../../../schemas/meta/object.js';

export async function describePurge(crds: readonly KubeObject[], options: ConnectOptions): Promise<string> {
  const client = await ClusterClient.connect(options);
  try {
    const types = (await ResourceTypes.of(client)).all;
    const objects: KubeObject[] = [];
    for (const { spec } of crds) {
      const type = types.find(({ group, kind }) => group === spec.group && kind === spec.names.kind);
      if (type) objects.push(...(await client.list(pathOf(type, undefined))));
    }
    if (objects.length === 0) return '';
    const claims = await findOwnedClaims(
      client,
      types,
      objects.map(({ metadata }) => metadata),
    );
    const lines = [
      ...objects.map((object) => `${object.kind} ${keyOfObject(object)}`),
      ...claims.map((key) => `PersistentVolumeClaim ${key}, with its data`),
    ];
    return `--purge deletes:\n${lines.map((line) => `  ${line}\n`).join('')}`;
  } catch (error) {
    if (!(error instanceof ServerError) || error.status.code !== 403) throw error;
    return `Cannot list what --purge deletes: ${error.status.message}\n`;
  } finally {
    client.close();
  }
}
