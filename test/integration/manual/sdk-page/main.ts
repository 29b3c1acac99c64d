/** `npm run docs:sdk`: writes docs/reference/sdk.md. */
import { writeFileSync } from 'node:fs';
import { sdkPage, sdkPageFile } from './sdk-page.js';

writeFileSync(sdkPageFile, sdkPage());
