import { readFileSync } from 'node:fs';
import test from 'ava';

test('a stack trace names the line in the TypeScript source', (t) => {
  const { stack } = new Error('created here');
  const [, file = '', line] = /(\/.*\.ts):(\d+):\d+/.exec(stack!) ?? [];
  t.regex(readFileSync(file, 'utf8').split('\n')[Number(line) - 1]!, /created here/);
});
