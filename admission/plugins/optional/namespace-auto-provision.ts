/**
 * NamespaceAutoProvision: creates a namespace when its first object is created. Runs before all plugins, because they
 * read the namespace.
 */
import { AlreadyExistsError } from '../../../schemas/errors.js';
import { namespace } from '../../../schemas/kinds/core/namespace.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';

/** Resolves when the namespace exists, even if another request created it. Throws StatusError. */
export async function provideNamespace(cluster: ResourceClient, name: string): Promise<void> {
  try {
    await cluster.create(namespace.type, { apiVersion: 'v1', kind: namespace.kind, metadata: { name } });
  } catch (error) {
    if (!(error instanceof AlreadyExistsError)) throw error;
  }
}
