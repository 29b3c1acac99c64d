/** Compose's answers to the tests' own projects, so that `npm test` needs no Compose. */
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { root } from '../../harness/source-rules.js';
import type { Answer } from '../../harness/programs/real-compose.js';

const FILE = path.join(root, 'test/reference/compose/cases/answers.jsonl');

export const readAnswers = (): Map<string, Answer> =>
  new Map(
    readFileSync(FILE, 'utf8')
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line)),
  );

export function writeAnswers(answers: ReadonlyMap<string, Answer>): void {
  writeFileSync(FILE, [...answers].map((entry) => `${JSON.stringify(entry)}\n`).join(''));
}
