/** `npm run docs:cli`: writes docs/reference/cli.md. */
import { writeFileSync } from 'node:fs';
import { cliPage, cliPageFile } from './cli-page.js';

writeFileSync(cliPageFile, await cliPage());
