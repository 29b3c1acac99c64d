/** `npm run docs:api`: writes docs/reference/api.md. */
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { root } from '../../../harness/source-rules.js';
import { apiPage } from './api-page.js';
import { servedApi } from './served-api.js';
import { stableApi } from './stable-api.js';

writeFileSync(path.join(root, 'docs', 'reference', 'api.md'), apiPage(stableApi, await servedApi()));
