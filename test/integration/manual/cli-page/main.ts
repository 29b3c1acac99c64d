/** `npm run docs:cli`: writes docs/reference/cli.md. */
import { writeFileSync } from 'node:fs';
import { cliPage, cliPageFile, readHelps } from './cli-page.js';

writeFileSync(cliPageFile, cliPage(await readHelps()));
