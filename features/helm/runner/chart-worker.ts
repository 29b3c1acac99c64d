/**
 * The child process that parses what a chart contains, under Helm's limits on time and memory.
 *
 * - `schemas ARCHIVE` prints whether the chart's schemas are self-contained.
 * - `crds YAML` prints two lines for each CRD: its URL-encoded name, and its JSON.
 */
import { readFileSync } from 'node:fs';
import { readDocuments } from '../../../schemas/encoding/yaml/read-documents.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { areSchemasSelfContained } from './self-contained-schemas.js';

/** Each costs two requests. The largest providers of cloud resources have about 1,000. */
const DEFINITIONS_MAX = 2_000;
const NAME_LENGTH_MAX = 253;

function printDefinitions(yaml: Buffer): void {
  const definitions = readDocuments(yaml)
    .map(({ value }) => value as KubeObject)
    .filter(({ kind, metadata }) => kind === 'CustomResourceDefinition' && typeof metadata?.name === 'string');
  if (definitions.length > DEFINITIONS_MAX) throw new Error(`there are more than ${DEFINITIONS_MAX}`);
  for (const definition of definitions) {
    const { name } = definition.metadata;
    if (name.length > NAME_LENGTH_MAX) throw new Error(`a name has more than ${NAME_LENGTH_MAX} characters`);
    process.stdout.write(`${encodeURIComponent(name)}\n${JSON.stringify(definition)}\n`);
  }
}

const [task, file] = process.argv.slice(2);
try {
  if (task === 'crds') printDefinitions(readFileSync(file!));
  else process.stdout.write(String(await areSchemasSelfContained(readFileSync(file!))));
} catch (error) {
  process.stderr.write(`cannot read the chart's ${task === 'crds' ? 'CRDs' : task}: ${(error as Error).message}`);
  process.exitCode = 1;
}
