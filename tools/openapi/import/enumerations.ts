/** Adds the values of enumerations, which the published OpenAPI documents omit but their generated Go source has. */
import { readFileSync } from 'node:fs';
import type { ExtractedTypes } from '../extract.js';

/** Changes `types` in place. */
export function addEnumerations(types: ExtractedTypes, file: string): void {
  const functions = readFileSync(file, 'utf8').matchAll(/^func schema_(\w+)\(.*\n([^]*?)^\}/gm);
  const bodies = [...functions].map(([, name, body]) => ({ name: `_${name}`, body: body! }));
  for (const [type, { fields }] of Object.entries(types)) {
    // A function is named after the last parts of its package's path and its type: `…_apps_v1_Deployment`.
    const suffix = `_${type.split('.').slice(-3).join('_')}`;
    const body = bodies.find(({ name }) => name.endsWith(suffix))?.body;
    if (body === undefined) throw new Error(`${file} has no schema for ${type}`);
    for (const [, name, schema] of body.matchAll(/^\t{5}"([^"]+)": \{\n([^]*?)^\t{5}\}/gm)) {
      const values = /^\t+Enum: +\[\]interface\{\}\{(.*)\},$/m.exec(schema!)?.[1];
      if (values) fields[name!]!.enum = JSON.parse(`[${values}]`) as string[];
    }
  }
}
