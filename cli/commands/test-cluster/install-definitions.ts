/** Creates CustomResourceDefinitions through the API, so that they are decoded and validated as any client's are. */
import { ClusterClient, ServerError } from '../../../client/cluster-client.js';
import { pollUntil, SystemClock } from '../../../runtime/process/clock.js';
import { conditionOf } from '../../../schemas/meta/conditions.js';
import type { Condition, KubeObject } from '../../../schemas/meta/object.js';
import type { Definition } from '../../../chaos/test-cluster/read-definitions.js';

const API_VERSION = 'apiextensions.k8s.io/v1';
const POLL = { deadlineMs: 60_000, intervalMs: 10 };

/** Resolves once all are Established. Throws a one-line Error that names the file. */
export async function installDefinitions(kubeconfig: string, definitions: readonly Definition[]): Promise<void> {
  const client = await ClusterClient.connect({ kubeconfig });
  try {
    for (const definition of definitions) await create(client, definition);
    for (const definition of definitions)
      if (!(await pollUntil(new SystemClock(), POLL, () => isEstablished(client, definition))))
        throw new Error(`timed out waiting for ${definition.object.metadata.name} to be established`);
  } finally {
    client.close();
  }
}

/** Throws if it never will be. */
async function isEstablished(client: ClusterClient, { file, object }: Definition): Promise<boolean> {
  const { name } = object.metadata;
  const { status } = await client.get<KubeObject>(`/apis/${API_VERSION}/customresourcedefinitions/${name}`);
  const conditions = status?.conditions as readonly Condition[] | undefined;
  const accepted = conditionOf(conditions, 'NamesAccepted');
  const established = conditionOf(conditions, 'Established');
  if (established?.status !== 'False') return established?.status === 'True';
  const { message } = accepted?.status === 'False' ? accepted : established;
  throw new Error(`failed to install ${name} from ${file}: ${message}`);
}

async function create(client: ClusterClient, { file, object }: Definition): Promise<void> {
  try {
    if (object.apiVersion !== API_VERSION) throw new Error(`${object.apiVersion} is not served; use ${API_VERSION}`);
    // A definition that was exported from a cluster has a resourceVersion.
    const body = { ...object, metadata: { ...object.metadata, resourceVersion: undefined } };
    // These CRDs take the place of bundled ones, which therefore need not be stored first.
    const query = { fieldValidation: 'Strict', storedOnly: 'true' };
    await client.json('POST', `/apis/${API_VERSION}/customresourcedefinitions`, { body, query });
  } catch (error) {
    const cause = error instanceof ServerError ? error.status.message : (error as Error).message;
    throw new Error(`failed to install ${object.metadata.name} from ${file}: ${cause}`, { cause: error });
  }
}
