import test from 'ava';
import { testSeed } from '../../harness/test-size.js';
import { cpuSeconds, fuzz } from './fuzz.js';
import { parsers } from './parsers.js';

const seconds = Number(process.env['TROUPE_FUZZ_SECONDS'] ?? 0);

for (const [name, parser] of Object.entries(parsers))
  test.serial(`the ${name} parser accepts or refuses each mutated input`, async (t) => {
    const end = cpuSeconds() + seconds;
    const { inputs, outcomes, crashes, slowest } = await fuzz(
      parser,
      testSeed,
      (count) => count >= 1_000 && cpuSeconds() >= end,
    );
    if (seconds)
      t.log(
        `${inputs} inputs, ${outcomes} outcomes; the slowest took ${slowest.seconds.toFixed(2)} CPU s: ${slowest.input}`,
      );
    t.deepEqual(crashes, []);
    t.true(outcomes > 1);
  });
