/** A shell script replaces nft: it records each start and answers queries as nft does. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { NftSession } from '../../../../../node-agent/network/services/nft-session.js';
import { ManualClock } from '../../../../harness/stage/manual-clock.js';

const script = `#!/bin/sh
echo "$1" >> "$0.starts"
echo "$HOME" > "$0.home"
answer() { echo 'table inet t { set asked { type mark; } }'; }
[ "$1" = -i ] || answer
while read -r line; do case "$line" in list*) answer;; esac; done
`;

function aSession(t: ExecutionContext) {
  const folder = mkdtempSync(path.join(tmpdir(), 'troupe-nft-'));
  t.teardown(() => rmSync(folder, { recursive: true }));
  const program = path.join(folder, 'nft');
  writeFileSync(program, script, { mode: 0o755 });
  const starts = () => readFileSync(`${program}.starts`, 'utf8').trim().split('\n');
  const clock = new ManualClock();
  const session = new NftSession('t', clock, program);
  t.teardown(() => session.close());
  return { session, clock, starts, home: () => readFileSync(`${program}.home`, 'utf8').trim() };
}

test('the nft line history is bounded and is not written to the home directory', async (t) => {
  const { session, starts, home } = aSession(t);
  for (let i = 0; i < 45; i++) await session.run([`add set inet t ${'a'.repeat(100_000)}`]);
  t.deepEqual([starts(), home()], [['-i', '-i'], '/dev/null']);
});

test('nft exits after a minute without changes, and the next change starts it again', async (t) => {
  const { session, clock, starts } = aSession(t);
  await session.run(['add set inet t a { type mark; }']);
  clock.jump(40_000);
  await session.run(['add set inet t b { type mark; }']);
  clock.jump(40_000);
  await session.run([]);
  t.deepEqual(starts(), ['-i'], 'the process keeps running while there are changes');
  clock.jump(20_000);
  await session.run([]);
  t.deepEqual(starts(), ['-i', 'list'], 'a query does not start a long-running process');
  await session.run(['add set inet t c { type mark; }']);
  t.deepEqual(starts(), ['-i', 'list', '-i']);
});
