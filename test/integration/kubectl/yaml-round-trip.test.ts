/** What Troupe writes as YAML, its own reader and the real kubectl read back unchanged. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { parseYaml } from '../../../schemas/encoding/yaml/parse-yaml.js';
import { yamlText } from '../../../schemas/openapi/yaml-text.js';
import { KubectlSession } from '../../harness/cluster/kubectl-session.js';
import { fc } from '../../harness/fast-check.js';
import { findKubectl } from '../../harness/programs/kubectl.js';
import { sized } from '../../harness/test-size.js';

const CASES = sized({ short: 4_000, long: 100_000 });

const WHITE_SPACE = [' ', ' ', '\n', '\n', '\t', '\r'];
const INDICATORS = '- ? : , [ ] { } # & * ! | > \' " % @ ` \\ = ~ --- ... <<'.split(' ');
const UNUSUAL_CHARACTERS = '\0 \x1b \x7f \x85 \xa0 \u2028 \u2029 \u202e \ufeff \ufffd \ufffe \uffff 😀'.split(' ');
const WORDS = ['a line that is long enough to be folded', 'x', 'yes', 'null', '__proto__', 'toJSON', '2001-02-03'];
const PARTS_OF_NUMBERS = '0 0 1 7 9 + - . _ : e E x o b .inf'.split(' ');

const textOf = (parts: readonly string[]): fc.Arbitrary<string> =>
  fc.string({ unit: fc.constantFrom(...parts), maxLength: 10 });

const anyText = fc.oneof(
  textOf([...WHITE_SPACE, WORDS[0]!]),
  textOf([...WHITE_SPACE, ...INDICATORS, ...WORDS]),
  textOf([...WHITE_SPACE, ...INDICATORS, ...UNUSUAL_CHARACTERS, ...WORDS]),
  fc.string({ unit: fc.constantFrom(...PARTS_OF_NUMBERS), maxLength: 5 }),
  fc.constantFrom(...INDICATORS, ...UNUSUAL_CHARACTERS, ...WORDS),
  fc.string({ unit: 'binary' }),
  // A key of more than 1,024 characters needs another syntax.
  fc.tuple(textOf([...WHITE_SPACE, ...UNUSUAL_CHARACTERS]), fc.nat(200)).map(([text, count]) => text.repeat(count)),
);

const { anyValue } = fc.letrec<{ anyValue: unknown }>((tie) => ({
  anyValue: fc.oneof(
    { maxDepth: 3 },
    { arbitrary: anyText, weight: 4 },
    fc.oneof(fc.constant(null), fc.boolean(), fc.maxSafeInteger(), fc.double({ noNaN: true, noDefaultInfinity: true })),
    fc.array(tie('anyValue'), { maxLength: 3 }),
    fc.dictionary(anyText, tie('anyValue'), { maxKeys: 3 }),
  ),
}));

/** As JSON has it: without a negative zero, and with ordinary prototypes. */
const asJson = (value: unknown): unknown => JSON.parse(JSON.stringify(value));

test("Troupe's reader returns any text and any JSON value unchanged", async (t) => {
  const isUnchanged = (value: unknown): boolean =>
    JSON.stringify(parseYaml(Buffer.from(yamlText(value))).value) === JSON.stringify(value);
  await t.notThrowsAsync(fc.assert(fc.property(anyValue.map(asJson), isUnchanged), { numRuns: CASES }));
});

const found = findKubectl();
const withKubectl = found.binary === undefined ? test.skip : test;
const skipReason = found.binary === undefined ? ` (skipped: ${found.why})` : '';

withKubectl(`kubectl returns any text and any JSON value unchanged${skipReason}`, async (t) => {
  const directory = mkdtempSync(path.join(tmpdir(), 'troupe-yaml-'));
  t.teardown(() => rmSync(directory, { recursive: true }));
  const values = await fc.sample(anyValue.map(asJson), { numRuns: CASES });
  const input = yamlText({ apiVersion: 'example.test/v1', kind: 'Sample', metadata: { name: 'sample' }, values });
  const kubectl = new KubectlSession(path.join(directory, 'kubeconfig'));
  const read: unknown[] = JSON.parse(await kubectl.ok('label --local -f - read=yes -o json', { input })).values;
  t.is(read.length, CASES);
  for (const [index, value] of values.entries()) t.deepEqual(read[index], value);
});
