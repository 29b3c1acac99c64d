/** Random input for the small languages within a Compose project. `TROUPE_TEST_SEED` selects other cases. */
import { fc } from '../../../harness/fast-check.js';
import { type OwnCase, type OwnCases, web } from '../../../reference/compose/own-case.js';

const textOf = (maxLength: number, ...pieces: string[]) =>
  fc.array(fc.constantFrom(...pieces), { minLength: 1, maxLength }).map((chosen) => chosen.join(''));

const environment = { SET: 'set', EMPTY: '' };
const literal = (text: string) => JSON.stringify(text.replaceAll('$', '$$$$'));

const { template } = fc.letrec<{ template: string; part: string }>((tie) => ({
  template: fc.array(tie('part'), { maxLength: 3 }).map((parts) => parts.join('')),
  part: fc.oneof(
    { maxDepth: 2 },
    fc.constantFrom('a', ' ', '$$', '$SET', '${SET}', '$NONE', '$ ', '$1', ':', '-', '{a}', '$${SET}'),
    fc
      .tuple(fc.constantFrom('SET', 'EMPTY', 'NONE'), fc.constantFrom(':-', '-', ':+', '+'), tie('template'))
      .map(([name, operator, operand]) => `\${${name}${operator}${operand}}`),
  ),
}));

const envLine = fc.tuple(
  fc.constantFrom('A=', 'B = ', 'export C=', 'D: ', '  E=', '# ', 'SET='),
  fc.constantFrom('', '', '"', "'"),
  textOf(4, 'a', ' ', '#', ' #', '$A', '${SET}', '$$', '\\n', '\\\\', '\\"', "\\'", '\\$', '=', '\t', 'é'),
  fc.constantFrom('\n', '\r\n', ' \n', ' # note\n', '\n\n'),
);

const kinds: readonly fc.Arbitrary<OwnCase>[] = [
  template.map((text) => web(`labels: {a: ${JSON.stringify(text)}}`, { environment })),
  fc.array(envLine, { minLength: 1, maxLength: 4 }).map((lines) => {
    const text = lines.map(([start, mark, value, end]) => start + mark + value + mark + end).join('');
    return web('env_file: a.env', { environment, tree: { 'a.env': text } });
  }),
  textOf(
    7,
    'a',
    'n',
    '2',
    ' ',
    ' ',
    '"a b"',
    "'a b'",
    '"',
    "'",
    '\\',
    '\n',
    '$(a b)',
    '`a b`',
    '$',
    '(',
    ')',
    '&&',
    '>',
    '#',
    '""',
  ).map((text) => web(`command: ${literal(text)}`)),
  fc
    .tuple(
      fc.constantFrom('', '', '127.0.0.1:', '[::1]:', '::1:', 'localhost:', ':'),
      fc.constantFrom('', ':', '80:', '80-81:', '80-90:', '0:', '70000:', 'a:'),
      fc.constantFrom('80', '80', '99-100', '81-80', '', ' 80'),
      fc.constantFrom('', '', '/udp', '/TCP', '/', '/http'),
    )
    .map((parts) => web(`ports: [${literal(parts.join(''))}]`)),
  fc
    .tuple(
      fc.constantFrom('', 'data:', './a:', '../a/:', '/a/:', '~/a:', '.:', 'c:\\a:', ':', 'a/b:'),
      fc.constantFrom('/b', '/b/', '/b//c/..', 'bb', '/'),
      fc.constantFrom('', '', ':ro', ':ro,rw', ':z', ':Z,ro', ':nocopy', ':rshared', ':cached', ':', ':ro:z'),
    )
    .map((parts) => ({
      tree: {
        'compose.yaml': `volumes: {data: }\nservices: {web: {image: web, volumes: [${literal(parts.join(''))}]}}`,
      },
    })),
  textOf(4, '1', '0', '25', '1.5', 'k', 'M', 'g', 'b', 'iB', ' ').map((text) => web(`mem_limit: ${literal(text)}`)),
  textOf(3, '1h', '90m', '1.5s', '100ms', '7us', '1d', '2w', '0', '5').map((text) =>
    web(`stop_grace_period: ${literal(text)}`),
  ),
];

/** Each case is named by its content, so that a failure shows its input. */
export async function generatedCases(count: number): Promise<OwnCases> {
  const all = (
    await Promise.all(kinds.map((kind) => fc.sample(kind, { numRuns: Math.ceil(count / kinds.length) })))
  ).flat();
  return Object.fromEntries(all.map((own) => [JSON.stringify(Object.values(own.tree).at(-1)), own]));
}
