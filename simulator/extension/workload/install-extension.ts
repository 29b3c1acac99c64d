/** Prepares a simulated cluster as `troupe extension deploy` would, and adds the nodes and objects of the test. */
import { kindOfObject } from '../../../schemas/kind-registry.js';
import { Namespace } from '../../../sdk/definitions/built-in-kinds.js';
import type { Extension } from '../../../sdk/definitions/extension.js';
import type { Kind, Manifest } from '../../../sdk/definitions/kind.js';
import { crdManifest } from '../../../sdk/manifests/crd-manifest.js';
import { accessManifests } from '../../../sdk/manifests/extension-manifests.js';
import { groupOf, isResource, versionOf } from '../../../sdk/manifests/names.js';
import { webhookManifests } from '../../../sdk/manifests/webhook-manifests.js';
import { collectionPath } from '../../../sdk/runner/object-api.js';
import { SetupError } from '../findings/finding.js';
import { kindsOf, type RunContext, typeOf } from '../findings/run-context.js';
import { nameOf } from '../findings/story.js';
import type { Plan } from '../plan/plan.js';
import type { AdminClient } from './admin-client.js';

const CRD = 'CustomResourceDefinition';
const ESTABLISHED_MS = 10_000;
const ZONES = ['zone-a', 'zone-b'].map((zone) => ({ 'topology.kubernetes.io/zone': zone }));

/** The labels of each node. The node without labels is what a scoring policy's author most easily forgets. */
export const nodeLabelsOf = (extension: Extension): readonly Readonly<Record<string, string>>[] =>
  extension.type === 'scoring' ? (extension.test?.nodes ?? [...ZONES, {}]) : [{}];

/** Throws SetupError if the API server rejects an object. */
export async function installExtension(run: RunContext, client: AdminClient, plan: Plan): Promise<void> {
  const { extension, cluster } = run;
  const create = async (object: Manifest) => {
    const { code, failure } = await client.create(object);
    if (failure && code !== 409) throw new SetupError(`failed to create ${nameOf(object)}: ${failure}`);
    const isEstablished = () => JSON.stringify(client.get(object)?.['status'] ?? {}).includes('InitialNamesAccepted');
    if (object.kind === CRD) await client.waitFor(isEstablished, ESTABLISHED_MS);
  };
  const objects = [...accessManifests(extension), ...(extension.test?.objects ?? [])].map((it) => client.locate(it));
  const first = objects.filter(({ kind }) => kind === CRD || kind === Namespace.kind);
  for (const object of first) await create(object);

  const planned = plan.flatMap(({ action }) => ('object' in action ? [action.object] : []));
  const named = [...objects, ...planned].flatMap(({ metadata }) => metadata.namespace ?? []);
  const restricted = extension.type === 'scoring' ? [] : (extension.namespaces ?? []);
  for (const name of new Set([...named, ...restricted])) await create(Namespace.of(name, {}));

  const kinds = [...kindsOf(extension), ...objects.map((object) => client.kindOf(object))];
  for (const kind of new Map(kinds.map((it) => [typeOf(it), it])).values()) {
    if (kindOfObject(kind) || !groupOf(kind).includes('.')) continue;
    const { code } = await client.request('GET', collectionPath(kind, undefined));
    if (code === 404) await create(isResource(kind) ? crdManifest(kind) : schemalessCrd(kind));
  }

  for (const [index, labels] of nodeLabelsOf(extension).entries()) await cluster.addNode(`node-${index + 1}`, labels);
  for (const object of objects) if (!first.includes(object)) await create(object);
  if (extension.type !== 'admission') return;
  for (const object of webhookManifests(extension, { url: 'https://extension.test' })) await create(object);
}

/** Stands in for the CRD of another project. Nothing reconciles its objects. */
function schemalessCrd(kind: Kind): Manifest & { readonly spec: object } {
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: CRD,
    metadata: { name: typeOf(kind), annotations: { 'api-approved.kubernetes.io': 'unapproved, simulated' } },
    spec: {
      group: groupOf(kind),
      scope: kind.namespaced ? 'Namespaced' : 'Cluster',
      names: { kind: kind.kind, plural: kind.plural },
      versions: [{ name: versionOf(kind), served: true, storage: true, schema }],
    },
  };
}
