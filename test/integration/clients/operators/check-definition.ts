/**
 * Exercises an operator's CRD as a user would: client-side and server-side apply, explain, list, create, an invalid
 * create, and delete.
 */
import type { CustomResourceDefinition, DefinitionVersion, JsonSchema } from '../../../../schemas/custom/definition.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';
import type { KubectlSession } from '../../../harness/cluster/kubectl-session.js';
import { sampleOf } from './sample-of.js';

/** The error output of each step, or '' if it succeeded. */
export type Findings = Readonly<Record<string, string>>;

/** Client-side apply stores the whole object in an annotation, which is limited to this size. */
const annotationBytesMax = 262_144;

/** `samples` are known objects of the CRD's kind. If there are none, one is generated from the schema. */
export async function checkDefinition(
  k: KubectlSession,
  definition: CustomResourceDefinition,
  samples: readonly KubeObject[],
): Promise<Findings> {
  const input = JSON.stringify(definition);
  const { name } = definition.metadata;
  const says = async (line: string | readonly string[], body?: string) => {
    const { code, stderr } = await k.run(line, { input: body ?? '' });
    return code === 0 ? '' : stderr.trim() || `exit code ${code}`;
  };
  const findings: Record<string, string> = {};
  if (input.length < annotationBytesMax) findings['apply'] = await says('apply -f -', input);
  findings['server-side apply'] = await says('apply --server-side --force-conflicts -f -', input);
  findings['established'] = await says(`wait --for=condition=Established --timeout=10s crd/${name}`);
  findings['explain'] = await says(`explain ${name}`);
  const { plural } = definition.spec.names;
  const served = definition.spec.versions.filter((version) => version.served);
  for (const version of served) {
    const apiVersion = `${definition.spec.group}/${version.name}`;
    const at = served.length > 1 ? ` ${version.name}` : '';
    findings[`explain${at}`] = await says(`explain ${plural} --recursive --api-version=${apiVersion}`);
    findings[`list${at}`] = await says(`get ${plural}.${version.name}.${definition.spec.group} -A`);
    const text = objectsOf(definition, version, samples)
      .map((object) => JSON.stringify(object))
      .join('\n');
    const said = await says('create -f -', text);
    findings[`create${at}`] = samples.length === 0 && isOwnRule(schemaOf(version), said) ? '' : said;
    findings[`refuse${at}`] = await refusal(k, definition, version);
    findings[`delete${at}`] = await says('delete --ignore-not-found --timeout=20s -f -', text);
  }
  return findings;
}

/**
 * Returns the samples of this version, or else those of other versions relabeled as this one, or else a generated
 * object.
 */
function objectsOf(
  definition: CustomResourceDefinition,
  version: DefinitionVersion,
  samples: readonly KubeObject[],
): readonly object[] {
  const apiVersion = `${definition.spec.group}/${version.name}`;
  const known = samples.filter((object) => object.apiVersion === apiVersion);
  const objects = known.length > 0 ? known : samples;
  if (objects.length === 0) return [sampleObject(definition, version)];
  return objects.map((object, i) => ({ ...object, apiVersion, metadata: inPlace(object.metadata, i) }));
}

/**
 * Makes the samples' names unique. Drops their namespaces, which may not exist here, and their finalizers, which no
 * controller would remove.
 */
function inPlace(metadata: KubeObject['metadata'], index: number): object {
  return { ...metadata, name: `${metadata.name}-${index}`, namespace: undefined, finalizers: undefined };
}

/** A generated object may violate the CRD's own CEL rules. A rejection by those rules is acceptable. */
function isOwnRule(schema: JsonSchema, said: string): boolean {
  const messages = [...JSON.stringify(schema).matchAll(/"message":("(?:[^"\\]|\\.)*")/g)].map(
    ([, text]) => JSON.parse(text!) as string,
  );
  return messages.some((message) => said.includes(message));
}

function sampleObject({ spec }: CustomResourceDefinition, version: DefinitionVersion): KubeObject {
  const { status: _, ...sample } = sampleOf(schemaOf(version)) as Record<string, unknown>;
  return {
    ...sample,
    apiVersion: `${spec.group}/${version.name}`,
    kind: spec.names.kind,
    metadata: { name: 'sample' },
  } as KubeObject;
}

const schemaOf = (version: DefinitionVersion): JsonSchema => version.schema?.openAPIV3Schema ?? {};

/** Checks that a string in place of an object is rejected with Kubernetes' message. */
async function refusal(
  k: KubectlSession,
  definition: CustomResourceDefinition,
  version: DefinitionVersion,
): Promise<string> {
  const properties = Object.entries(schemaOf(version).properties ?? {});
  const field = properties.find(
    ([name, { type }]) => type === 'object' && name !== 'metadata' && name !== 'status',
  )?.[0];
  if (!field) return '';
  const object = { ...sampleObject(definition, version), [field]: 'wrong' };
  const { stderr } = await k.run('create --validate=false -f -', { input: JSON.stringify(object) });
  const expected = `${field}: Invalid value: "string": ${field} in body must be of type object: "string"`;
  return stderr.includes(expected) ? '' : `expected a rejection with ${expected}, got: ${stderr}`;
}
