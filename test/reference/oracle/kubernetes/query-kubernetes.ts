/**
 * Queries Kubernetes' own code, and records its answers for the suite or reports where Troupe's differ: `node
 * build/test/reference/oracle/kubernetes/query-kubernetes.js record`, `… compare MECHANISM FROM COUNT`. Requires Node 26, Go ≥
 * 1.27 and, on the first run, the Go module proxy.
 */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { buildGoProgram } from '../../../harness/programs/build-go-program.js';
import type { Mechanism } from './mechanism.js';
import { mechanisms } from './mechanisms.js';
import { fingerprintsOf, home } from './recorded.js';

async function ask({ name, program = 'go' }: Mechanism, questions: readonly unknown[]): Promise<string[]> {
  const executable = await buildGoProgram({ name: `${program}-answers`, from: path.join(home, program) });
  const input = questions.map((question) => JSON.stringify({ mechanism: name, question })).join('\n');
  const output = execFileSync(executable, { input, maxBuffer: 2 ** 30, encoding: 'utf8' });
  return output
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as string);
}

const [task, wanted = '', from = '0', count] = process.argv.slice(2);
for (const mechanism of mechanisms.filter(({ name }) => name.startsWith(wanted))) {
  const [first, end] =
    task === 'record' ? [0, mechanism.cases] : [Number(from), Number(from) + Number(count ?? 10_000)];
  const questions = Array.from({ length: end - first }, (_, i) => mechanism.ask(first + i));
  const theirs = await ask(mechanism, questions);
  if (task === 'record') writeFileSync(path.join(home, 'answers', `${mechanism.name}.txt`), fingerprintsOf(theirs));
  let different = 0;
  for (const [i, answer] of theirs.entries()) {
    const ours = await mechanism.answer(questions[i]);
    if (ours === answer) continue;
    different++;
    if (different <= 20)
      console.log('%d: %s\ntheirs: %s\nours:   %s\n', first + i, JSON.stringify(questions[i]), answer, ours);
  }
  console.log('%s: %d of %d differ', mechanism.name, different, end - first);
}
