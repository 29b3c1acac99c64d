import { readFileSync } from 'node:fs';
import test from 'ava';
import { cliPage, cliPageFile } from './cli-page/cli-page.js';

test('the command reference matches the help of every command', async (t) => {
  t.is(readFileSync(cliPageFile, 'utf8'), await cliPage(), 'the page is stale: run npm run docs:cli');
});
