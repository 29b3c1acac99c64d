import { readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'ava';
import { root } from '../../../harness/source-rules.js';
import { answerOf, answerText, fingerprint } from './answer.js';
import { generatedCase } from './generated-expression.js';

const recorded = readFileSync(path.join(root, 'test/reference/oracle/cel/answers.txt'), 'utf8')
  .replaceAll('\n', '')
  .match(/../g)!;

test('generated expressions match cel-go in Kubernetes 1.37 in type, estimated cost, result and error', (t) => {
  t.true(recorded.length >= 5000, 'the recorded answers are present');
  const different = recorded.flatMap((answer, number) => {
    if (answer === '??') return [];
    const generated = generatedCase(number);
    const ours = answerText(answerOf(generated));
    return fingerprint(ours) === answer ? [] : [`${number}: ${generated.expression}\n${ours}`];
  });
  t.deepEqual(different.slice(0, 5), [], "`query-cel-go.ts compare NUMBER 1` shows cel-go's answer");
});
