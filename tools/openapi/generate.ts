/**
 * The build step for schemas/openapi: `node build/tools/openapi/generate.js [OUTDIR]` writes the files that load.ts
 * reads. It can be run repeatedly. The build runs a bundle of it, so that a start needs no compiler.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { setGeneratedDirectory } from '../../schemas/openapi/load.js';
import { sharedDescriptions } from '../../schemas/openapi/paths/document-schemas.js';
import { describe } from './descriptions.js';
import { fieldNumbersOf, readExtract, tableOf } from './extract.js';
import { metricsTypes } from './metrics-types.js';
import { writeDocuments } from './write-documents.js';

const out = process.argv[2] ?? join(fileURLToPath(new URL('../../schemas/openapi', import.meta.url)), 'generated');
mkdirSync(out, { recursive: true });

const { types } = readExtract();
const table = { ...tableOf(types), ...metricsTypes };
writeFileSync(join(out, 'table.json'), JSON.stringify(table));
writeFileSync(join(out, 'field-numbers.json'), JSON.stringify(fieldNumbersOf(types)));
writeFileSync(join(out, 'shared-descriptions.json'), JSON.stringify(sharedDescriptions(describe)));

setGeneratedDirectory(out);
const { kinds } = await import('../../schemas/kind-registry.js');
writeDocuments(out, kinds, table, describe);
