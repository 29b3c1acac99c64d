import test from 'ava';
import { api } from '../../../../schemas/limits.js';
import { countQuotes } from '../../../../schemas/json/count-quotes.js';
import { fc } from '../../../harness/fast-check.js';

const expected = (text: string) => text.replaceAll(/\\[^]?/g, '').split('"').length - 1;

test('unescaped quotes are counted, regardless of block boundaries', async (t) => {
  const texts = fc.string({ unit: fc.constantFrom('"', '\\', 'a', 'é'), maxLength: 100 });
  await fc.assert(
    fc.property(texts, (text) => t.is(countQuotes(Buffer.from(text)), expected(text))),
    { numRuns: 1000 },
  );
});

test('a body of any size is counted, without leftovers from the previous body', (t) => {
  const large = Buffer.alloc(api.requestBytesMax, '"');
  t.is(countQuotes(large), large.length);
  t.is(countQuotes(Buffer.from('')), 0);
  t.is(countQuotes(Buffer.from('"')), 1);
  t.is(countQuotes(Buffer.alloc(api.requestBytesMax * 2, '\\""')), (api.requestBytesMax * 2) / 3);
});
