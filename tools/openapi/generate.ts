/**
 * The build step for schemas/openapi: `node build/tools/openapi/generate.js [OUTDIR]` writes the files that load.ts
 * reads. It can be run repeatedly.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import fieldNumbers from '../../schemas/encoding/protobuf/field-numbers.json' with { type: 'json' };
import { buildTable } from './build-table.js';
import { sharedDescriptions } from '../../schemas/openapi/paths/document-schemas.js';
import { readModels } from './read-models.js';
import { writeDocuments } from './write-documents.js';

const out = process.argv[2] ?? join(fileURLToPath(new URL('../../schemas/openapi', import.meta.url)), 'generated');
mkdirSync(out, { recursive: true });

const models = readModels();
const table = await buildTable(models);
writeFileSync(join(out, 'table.json'), JSON.stringify(table));
writeFileSync(join(out, 'field-numbers.json'), JSON.stringify(fieldNumbers));
writeFileSync(join(out, 'shared-descriptions.json'), JSON.stringify(sharedDescriptions(models)));

const { kinds } = await import('../../schemas/kind-registry.js');
writeDocuments(out, kinds, table, models);
