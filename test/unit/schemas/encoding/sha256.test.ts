import { createHash } from 'node:crypto';
import test from 'ava';
import { sha256Hex } from '../../../../schemas/encoding/sha256.js';

test("the browser's SHA-256 equals that of Node.js, at every length around a block's end", (t) => {
  const texts = Array.from({ length: 200 }, (_, length) => 'abcdefg'.repeat(30).slice(0, length));
  for (const text of [...texts, 'ü€😀\ud800'.repeat(999)])
    t.is(sha256Hex(text), createHash('sha256').update(text).digest('hex'));
});
