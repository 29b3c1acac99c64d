/**
 * `npm run check -- compose [DIR]` compares the loader with `docker compose config`: on the tests' own projects, on
 * generated ones, and on every Compose file below DIR. It then converts the files below DIR for a real server.
 * README.md describes the options and the comparison.
 */
import { parseArgs } from 'node:util';
import { localFiles } from '../../../../compose/load/local-files.js';
import { cases } from '../../../reference/compose/cases/cases.js';
import { askLoader, differences } from '../../../reference/compose/compare.js';
import { convertPublic } from './convert-stage.js';
import { generatedCases } from './generated-cases.js';
import { askComposeAbout, type OwnCases, optionsOf, portsOf } from '../../../reference/compose/own-case.js';
import { publicFiles } from './public-files.js';
import { type Answer, askCompose, findCompose } from '../../../harness/programs/real-compose.js';
import { writeAnswers } from '../../../reference/compose/recorded-answers.js';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { record: { type: 'boolean' }, verbose: { type: 'boolean' }, generated: { type: 'string', default: '300' } },
});
const [corpus] = positionals;

/** Counts the outcomes of one stage, and prints each difference. */
class Tally {
  readonly #counts = { equal: 0, rejected: 0, different: 0 };

  constructor(private readonly stage: string) {
    process.stderr.write(`Comparing ${stage} …\n`);
  }

  add(name: string, ours: Answer, theirs: Answer): void {
    const found = differences(ours, theirs);
    this.#counts[found.length > 0 ? 'different' : 'error' in ours ? 'rejected' : 'equal']++;
    if (found.length > 0) console.log([`FAIL ${name}`, ...found.slice(0, 8)].join('\n     '));
    if (values.verbose && 'error' in ours && 'error' in theirs)
      console.log(`${name}\n     loader:  ${ours.error}\n     Compose: ${theirs.error}`);
    const done = Object.values(this.#counts).reduce((sum, count) => sum + count);
    if (done % 100 === 0) process.stderr.write(`  ${done} done\n`);
  }

  report(): void {
    const { equal, rejected, different } = this.#counts;
    console.log(`${this.stage}: ${equal} equal, ${rejected} rejected by both, ${different} different`);
    if (different > 0 || equal === 0) process.exitCode = 1;
  }
}

const compose = findCompose();
if (!compose) {
  process.stderr.write("troupe: this check requires Docker Compose 5, such as conda-forge's docker-compose\n");
  process.exit(2);
}

const answers = await compareOwn('own projects', cases);
if (values.record) writeAnswers(answers);
if (Number(values.generated) > 0)
  await compareOwn('generated projects', await generatedCases(Number(values.generated)));
if (corpus) await comparePublic(corpus);
if (corpus) await convertPublic(corpus, values.verbose ?? false);

async function compareOwn(stage: string, all: OwnCases): Promise<Map<string, Answer>> {
  const tally = new Tally(stage);
  const given = new Map<string, Answer>();
  for (const [name, own] of Object.entries(all)) {
    given.set(name, askComposeAbout(compose!, own));
    tally.add(name, await askLoader(optionsOf(own), portsOf(own)), given.get(name)!);
  }
  tally.report();
  return given;
}

async function comparePublic(directory: string): Promise<void> {
  const tally = new Tally('public files');
  for await (const { name, options } of publicFiles(directory))
    tally.add(name, await askLoader(options, localFiles), askCompose(compose!, options));
  tally.report();
}
