/** Checks what a new version of an extension would do to the objects of the installed one. */
import { validateValue } from '../../../schemas/custom/check-value.js';
import { withDefaults } from '../../../schemas/custom/defaults.js';
import type { JsonSchema } from '../../../schemas/custom/definition.js';
import { prune } from '../../../schemas/custom/prune.js';
import { SchemaNode } from '../../../schemas/custom/schema-node.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import type { Extension } from '../../../sdk/definitions/extension.js';
import type { Resource } from '../../../sdk/definitions/resource.js';
import { crdManifest } from '../../../sdk/manifests/crd-manifest.js';
import { EXTENSION_LABEL, groupOf, isResource, versionOf } from '../../../sdk/manifests/names.js';
import { followUpLine } from '../../../server/process/command-line.js';
import { Crd, type ExtensionCluster } from './extension-cluster.js';
import { describeObjects, findHeld, operatorKindOf } from './held-objects.js';

/** The new version removes the finalizer only from the objects that it watches. */
async function checkFinalizers(cluster: ExtensionCluster, extension: Extension): Promise<void> {
  const { name } = extension;
  const kind = operatorKindOf(await cluster.findParts(name));
  if (!kind) return;
  const keepsKind =
    extension.type === 'operator' && groupOf(extension.kind) === groupOf(kind) && extension.kind.plural === kind.plural;
  const watched = keepsKind ? extension.namespaces : [];
  if (!watched) return;
  const held = await findHeld(cluster, name, kind);
  const stranded = held.filter(({ metadata }) => !watched.includes(metadata.namespace!));
  if (stranded.length > 0)
    throw new Error(
      `${describeObjects(stranded, kind)} could never be deleted, because this version of ${name} does not watch them: delete them first, or skip their cleanup with \`${followUpLine('extension remove', [name, '--force'])}\``,
    );
}

/** Returns how the schema harms the object, if it does. */
function harmTo(object: KubeObject, schema: SchemaNode): string | undefined {
  const { value, unknown } = prune(object, schema, true);
  if (unknown.length > 0) return `would lose the field ${unknown[0]}`;
  const [error] = validateValue(withDefaults(value, schema), schema);
  return error && `would be invalid (${error.field}: ${error.message})`;
}

async function findSchemaHarm(cluster: ExtensionCluster, resource: Resource) {
  const { metadata, spec } = crdManifest(resource);
  const crd = await cluster.objects.get(Crd, metadata.name);
  if (!crd) return undefined;
  const [installed, owner] = [crd['spec'], crd.metadata.labels![EXTENSION_LABEL]!];
  const versions = (installed.versions as readonly { name: string }[]).map((version) => version.name).join(', ');
  if (versions !== versionOf(resource) || installed.scope !== spec.scope || installed.names.kind !== resource.kind)
    throw new Error(
      `${metadata.name} is installed with kind ${installed.names.kind}, version ${versions} and scope ${installed.scope}, which cannot change: keep them, or delete it and all its objects with \`${followUpLine('extension remove', [owner, '--purge'])}\``,
    );
  const schema = new SchemaNode(spec.versions[0]!.schema.openAPIV3Schema as JsonSchema);
  const harmed = (await cluster.list(resource)).filter((object) => harmTo(object, schema));
  if (harmed.length === 0) return undefined;
  return `with the new schema, ${describeObjects(harmed, resource)} ${harmTo(harmed[0]!, schema)}`;
}

/** Call it after `claim`. Throws if the update cannot work, and describes how its schema harms existing objects. */
export async function checkUpdate(cluster: ExtensionCluster, extension: Extension): Promise<string | undefined> {
  await checkFinalizers(cluster, extension);
  if (extension.type !== 'operator' || !isResource(extension.kind)) return undefined;
  return findSchemaHarm(cluster, extension.kind);
}
