/**
 * Queries Kubernetes' own CEL implementation, and records its answers for the suite or reports where Troupe's differ:
 * `node build/test/reference/oracle/cel/query-cel-go.js record`, `… compare FROM COUNT`. Requires Node 26, Go ≥ 1.27 and, on the
 * first run, the Go module proxy.
 */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { buildGoProgram } from '../../../harness/programs/build-go-program.js';
import { root } from '../../../harness/source-rules.js';
import { type Answer, answerOf, answerText, fingerprint } from './answer.js';
import { generatedCase, schema } from './generated-expression.js';

const RECORDED = 5000;
const home = path.join(root, 'test/reference/oracle/cel');

const celGo = await buildGoProgram({ name: 'cel-go-answers', from: path.join(home, 'cel-go') });

function ask(numbers: readonly number[]): Answer[] {
  const input = [schema, ...numbers.map(generatedCase)].map((line) => JSON.stringify(line)).join('\n');
  const output = execFileSync(celGo, { input, maxBuffer: 2 ** 30, encoding: 'utf8' });
  return output
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as Answer);
}

/** cel-go has internal errors on a few expressions. Those results are ignored. */
const isBroken = ({ error = '' }: Answer) => error.startsWith('internal error');

const [task, from = '0', count = '10000'] = process.argv.slice(2);
const first = task === 'record' ? 0 : Number(from);
const numbers = Array.from({ length: task === 'record' ? RECORDED : Number(count) }, (_, i) => first + i);
const answers = ask(numbers);
if (task === 'record') {
  const recorded = answers.map((answer) => (isBroken(answer) ? '??' : fingerprint(answerText(answer)))).join('');
  writeFileSync(path.join(home, 'answers.txt'), `${recorded.replace(/.{160}/g, '$&\n')}\n`);
}
for (const [i, answer] of answers.entries()) {
  const ours = answerOf(generatedCase(numbers[i]!));
  if (isBroken(answer) || answerText(ours) === answerText(answer)) continue;
  console.log('%d: %s', numbers[i], generatedCase(numbers[i]!).expression, { theirs: answer, ours });
}
