/** Compose and `.env` files as people save them. */
import { type OwnCase, type OwnCases, web } from '../own-case.js';

const COMPOSE = `# The shop
services:
  web:
    image: "shop:\${TAG}" # pinned
    command: >
      serve
      --port 80
    env_file: web.env
    labels:
      text: |
        one
        two
`;
const ENV = '# The version\nTAG=1.2\n\nGREETING="grüß dich"\n';

const saved = (save: (text: string) => string | Uint8Array, saveEnv = save): OwnCase => ({
  tree: { 'compose.yaml': save(COMPOSE), '.env': saveEnv(ENV), 'web.env': saveEnv(ENV) },
});
const same = (text: string) => text;
const utf16 = (text: string) => Buffer.from(`\ufeff${text}`, 'utf16le');
const envFile = (text: string | Uint8Array) =>
  web('env_file: a.env', { tree: { 'a.env': text }, environment: { OUTER: 'outer' } });

export const savedFiles: OwnCases = {
  'clean files': saved(same),
  'files with CRLF': saved((text) => text.replaceAll('\n', '\r\n')),
  'files with byte order marks': saved((text) => `\ufeff${text}`),
  'files with byte order marks and CRLF': saved((text) => `\ufeff${text.replaceAll('\n', '\r\n')}`),
  'files without a final line break': saved((text) => text.trimEnd()),
  'files with trailing spaces': saved((text) => text.replaceAll('\n', '  \n')),
  'a Compose file with CR': saved((text) => text.replaceAll('\n', '\r'), same),
  'a .env with CR': saved(same, (text) => text.replaceAll('\n', '\r')),
  'a command with no-break spaces': web('command: serve\u00a0--port 80'),
  'a Compose file in UTF-16': saved(utf16, same),
  'a .env in UTF-16': saved(same, utf16),
  'a .env in Latin-1': saved(same, (text) => Buffer.from(`# café\n${text}`, 'latin1')),
  'a Compose file with document markers': saved((text) => `---\n${text}...\n`, same),
  'a Compose file with a version': saved((text) => `version: "3.8"\n${text}`, same),
  'a Compose file in JSON': { tree: { 'compose.yaml': '{\n\t"services":{"web":{"image":"web","ports":[80]}}\n}' } },
  'tabs between comments': web('# one\n\t# two\n\t\n# three\nuser: app'),
  'export, spaces and colons in a variable file': envFile(
    'export A=1\n  B = 2 \nC: 3\nexport\tD=4\nexport=5\na.b-c[0]=6\n',
  ),
  'comments in a variable file': envFile('A=1 # note\nB=1#2\nC="1 # 2" # note\nD= # note\nE=1\t# note\n #F=1\n'),
  'quotes in a variable file': envFile(
    `A="a\\tb\\n\\"c\\" \\$D \\\\ \\x \\0101"\nB='$OUTER \\n it\\'s'\nC=a\\tb"c"\nD="one\ntwo"\nE='one\r\ntwo'\r\nF=""\nG=\n`,
  ),
  'references in a variable file': envFile(
    'A=$OUTER\nB="${A}-${NONE:-none}"\nOUTER=inner\nC=$OUTER\nD=pa$$word\nE=$LATER\nLATER=1\nA=2\n',
  ),
  'names without values in a variable file': envFile('OUTER\nNONE\nA=1\n'),
  'a raw variable file': web('env_file: [{path: a.env, format: raw}]', {
    tree: { 'a.env': '# note\r\nA="$B" # c \r\n  B=\'=\nHOME\nNONE\n' },
  }),
  'several variable files': web(
    'env_file: [a.env, {path: none.env, required: false}, b.env]\nenvironment: [OWN=own, B=own, UNSET, HOME]',
    { tree: { 'a.env': 'A=a\nB=a\nC=a\nUNSET=a\n', 'b.env': 'A=b\nD=$C $OWN $B $A\n' } },
  ),
  'label files': web('label_file: [a.labels, b.labels]\nlabels: {b: own}', {
    tree: { 'a.labels': 'a=1\nb=2\n', 'b.labels': 'c=$a $HOME $b\n' },
  }),
  'unquoted values': web(
    'restart: no\nports: [22:22]\nenvironment: {A: no, B: on, C: True, D: 0440, E: 1_000, F: 1.10, G: 1e6, H: 0x1F, I: ~, J: 12345678901234567890, K: 09, L: -0, M: 0.00001}',
  ),
  'unquoted dates': web(
    'environment:\n  A: 2024-01-02\n  B: 2024-1-2T3:04:05.60Z\n  C: 2024-01-02 10:00:00\n  D: 2024-13-01\n  E: 2024-01-02T10:00:00+02:00\n  F: 2024-02-30',
  ),
  'unquoted URLs in brackets': web('command: [curl, http://a/?b=c, :80, ?x]'),
  'anchors and merge keys': {
    tree: {
      'compose.yaml':
        'x-a: &a.b/c {image: a, user: a}\nx-b: &b {user: b, hostname: b}\nservices:\n  web:\n    image: web\n    <<: [*a.b/c, *b]\n  db: *a.b/c\n',
    },
  },
  'values that look like code': web(
    'command: echo $A\nuser: $B\nenv_file: a.env\nlabels: {__proto__: a, constructor: $toString, b: $C}',
    {
      environment: { A: '$(id) `id`', B: 'a\nprivileged: true', C: '!reset *a ${B}' },
      tree: { 'a.env': 'A=$(id)\nB="`id`"\nC=a; id\n__proto__=a\n' },
    },
  ),
  interpolation: web(
    'labels:\n  $A: $A ${A} $$A $ 5$ $(a) $1\n  b: ${E:-d} ${E-d} ${N-d} ${A:+r} ${E:+r} ${E+r} ${N:-${E:-$A}} ${A:?} ${E?}\n  c: ${N:-{"a":{"b":1\\}}} ${A:-x}}\n  d: $V\n  e: ${A:-${N:?}}',
    { environment: { A: 'a', E: '', V: '$A: [x' } },
  ),
};
