/** Reads the manifests in a directory, split into CRDs and other objects. */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { parseAllDocuments } from 'yaml';
import type { CustomResourceDefinition } from '../../../../schemas/custom/definition.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';

export interface Manifests {
  readonly definitions: readonly CustomResourceDefinition[];
  readonly objects: readonly KubeObject[];
}

/**
 * Reads every .yaml, .yml and .json file below the directory, in path order. A CRD that occurs in several files counts
 * once.
 */
export function manifestsIn(folder: string): Manifests {
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) =>
    /\.(ya?ml|json)$/.test(name),
  );
  const all = files.sort().flatMap((name) => objectsOf(readFileSync(path.join(folder, name), 'utf8')));
  const definitions = new Map<string, CustomResourceDefinition>();
  for (const object of all)
    if (isDefinition(object)) definitions.set(object.metadata.name!, object as unknown as CustomResourceDefinition);
  return { definitions: [...definitions.values()], objects: all.filter((object) => !isDefinition(object)) };
}

const isDefinition = ({ kind }: KubeObject) => kind === 'CustomResourceDefinition';

function objectsOf(text: string): KubeObject[] {
  const values = parseAllDocuments(text, { version: '1.1', merge: true }).map((document) => document.toJS());
  return values
    .flatMap((value) => (value?.kind === 'List' ? value.items : value))
    .filter((value) => value?.kind && value.metadata);
}
