/**
 * `npm run docs:checks` regenerates docs/development/checks.md and test/checks/RESULTS.md. `--record` first adds this
 * machine's results.
 */
import { writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { CHECKS } from './catalogue.js';
import { CHECKS_PAGE, RESULTS_PAGE, renderChecksPage, renderResultsPage } from './checks-page.js';
import { LOCAL_DIRECTORY, PUBLISHED_FILE, readLocalResults, readPublishedResults, selectPublished } from './results.js';

try {
  const { record } = parseArgs({ options: { record: { type: 'boolean' } } }).values;
  const all = [...readPublishedResults(), ...(record ? readLocalResults(LOCAL_DIRECTORY) : [])];
  const results = selectPublished(all.filter(({ name }) => CHECKS.some((check) => check.name === name)));
  writeFileSync(PUBLISHED_FILE, `[\n${results.map((result) => JSON.stringify(result)).join(',\n')}\n]\n`);
  writeFileSync(CHECKS_PAGE, renderChecksPage());
  writeFileSync(RESULTS_PAGE, renderResultsPage(results));
} catch (error) {
  console.error(`troupe: ${(error as Error).message}`);
  process.exitCode = 1;
}
