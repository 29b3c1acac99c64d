import test from 'ava';
import { loadProject } from '../../../../compose/load/load-project.js';
import { ComposeError, type KeyPath } from '../../../../compose/project.js';
import { cases } from '../../../reference/compose/cases/cases.js';
import { askLoader, differences } from '../../../reference/compose/compare.js';
import { type OwnCase, optionsOf, portsOf, web } from '../../../reference/compose/own-case.js';
import { readAnswers } from '../../../reference/compose/recorded-answers.js';

const answers = readAnswers();
const load = (own: OwnCase) => loadProject(optionsOf(own), portsOf(own));
const file = (text: string): OwnCase => ({ tree: { 'compose.yaml': text } });
const lines = (count: number, line: (index: number) => string) =>
  Array.from({ length: count }, (_, index) => line(index)).join('\n');

async function errorOf(own: OwnCase): Promise<string> {
  const answer = await askLoader(optionsOf(own), portsOf(own));
  return 'error' in answer ? answer.error.replaceAll('/tests/shop/', '') : 'no error';
}

for (const [name, own] of Object.entries(cases))
  test(`the loader agrees with Compose about ${name}`, async (t) => {
    t.true(answers.has(name), 'run npm run check -- compose --record');
    t.deepEqual(differences(await askLoader(optionsOf(own), portsOf(own)), answers.get(name)!), []);
  });

test('the comparison detects a changed value, a lost key and a missed rejection', (t) => {
  const project = (service: object) => ({ project: { services: { web: service } } });
  t.is(differences(project({ user: 'a' }), project({ user: 'b' })).length, 1);
  t.is(differences(project({}), project({ command: [] })).length, 1);
  t.is(differences(project({ labels: { 'x-a': 'a' } }), project({ labels: {} })).length, 1);
  t.is(differences(project({}), { error: 'invalid' }).length, 1);
});

test('every rejected file is reported with its line', async (t) => {
  for (const [name, own] of Object.entries(cases))
    if (/^(a service with|the file|the \.env) "/.test(name))
      t.regex(await errorOf(own), /^(compose\.yaml|\.env):\d+: .+$/, name);
});

test('an error names the file, the line, the key and the fix', async (t) => {
  t.is(
    await errorOf(web('user: a\nenviroment: []')),
    'compose.yaml:5: services.web.enviroment: unknown key: did you mean "environment"?',
  );
  t.is(
    await errorOf(web('command:\n  - sleep\n  - 1')),
    'compose.yaml:6: services.web.command[1]: must be a string, but is a number: put it in quotes',
  );
  t.is(await errorOf(web('env_file: none.env')), 'compose.yaml:4: cannot read "none.env": no such file');
  t.is(await errorOf(web('user: "${A:?one}"')), 'compose.yaml:4: required variable A is missing a value: one');
  t.is(
    await errorOf(web('', { tree: { '.env': 'A="1\r\n2"\r\n\r\nB="secret\r\n' } })),
    '.env:4: unterminated quoted value: add the closing "',
  );
  t.is(
    await errorOf(file('services:\n  a: {image: a, depends_on: [b]}\n  b: {image: b, depends_on: [a]}')),
    'compose.yaml:3: services.b.depends_on[0]: dependency cycle: a → b → a',
  );
});

test('a key is located in the file that set it, through anchors, extends, include and overrides', async (t) => {
  const { locate } = await load({
    tree: {
      'compose.yaml':
        'include: [db.yml]\nx-a: &a\n  user: a\nservices:\n  web:\n    <<: *a\n    extends: {file: base.yml, service: base}\n    ports:\n      - 80-81\n    env_file: a.env\n',
      'compose.override.yaml': 'services:\n  web:\n    ports:\n\n      - 82\n',
      'base.yml': 'services:\n  base:\n    image: base\n',
      'db.yml': 'services:\n  db:\n    image: db\n    environment:\n      - A=1\n',
      'a.env': '# note\nB=1\n',
    },
  });
  const at = (...path: KeyPath) =>
    Object.values(locate(['services', ...path]))
      .join(':')
      .replace('/tests/shop/', '');
  t.is(at('web', 'user'), 'compose.yaml:3');
  t.is(at('web', 'image'), 'base.yml:3');
  t.is(at('web', 'ports', 1, 'target'), 'compose.yaml:9');
  t.is(at('web', 'ports', 2), 'compose.override.yaml:5');
  t.is(at('web', 'environment', 'B'), 'a.env:2');
  t.is(at('db', 'environment', 'A'), 'db.yml:5');
  t.is(at('web', 'restart'), 'compose.yaml:5');
});

test('an unset variable, a truncated command and an unquoted date each cause one warning', async (t) => {
  const { warnings } = await load(web('user: $A$A\ncommand: a && b\nlabels: {day: 2024-01-02}'));
  const found = warnings.map(({ line, reason }) => `${line} ${reason}`).sort();
  t.is(found.length, 3);
  t.regex(found[0]!, /^4 the variable A is not set/);
  t.regex(found[1]!, /^5 services.web.command: everything from "&" on is dropped/);
  t.regex(found[2]!, /^6 services.web.labels.day: .* quote it/);
});

test('invisible characters that change the meaning cause a warning', async (t) => {
  const reasonsOf = async (name: string) => (await load(cases[name]!)).warnings.map(({ reason }) => reason).join();
  t.regex(await reasonsOf('a .env with CR'), /\.env is read as one line/);
  t.regex(await reasonsOf('a command with no-break spaces'), /no-break space does not separate words/);
  t.is(await reasonsOf('files with byte order marks and CRLF'), '');
});

test('a remote file is refused with the fix', async (t) => {
  t.regex(await errorOf({ tree: {}, files: ['https://git.example/a.git'] }), /^remote Compose files are not/);
  t.regex(await errorOf(file('include: [oci://registry.example/app]')), /^compose.yaml:1: .*download the file/);
  t.regex(await errorOf(web('extends: {file: "git@git.example:a.git", service: a}')), /^compose.yaml:4: .*remote/);
});

test('extension keys are kept, and disabled services are listed', async (t) => {
  const loaded = await load(file('services: {a: {image: a, x-b: [1]}, b: {image: b, profiles: [b]}}'));
  t.deepEqual(loaded.project.services['a']?.['x-b'], [1]);
  t.deepEqual(loaded.disabledServices, ['b']);
});

test('unlike in Compose 5.5, !reset removes a variable that an earlier file wrote in a list', async (t) => {
  const tree = { 'compose.override.yaml': 'services: {web: {environment: {A: !reset null}}}' };
  const { project } = await load(web('environment: [A=1, B=1]', { tree }));
  t.deepEqual(project.services['web']?.environment, { B: '1' });
});

test('unlike in Compose 5.5, a variable file never defines a variable without a name', async (t) => {
  const { project } = await load(web('env_file: a.env', { tree: { 'a.env': '=====\nHOME' } }));
  t.deepEqual(project.services['web']?.environment, { HOME: '/home/user' });
});

test('input that multiplies itself is rejected', async (t) => {
  const aliases = `x-0: &a0 ${'a'.repeat(9_000)}\n${lines(40, (i) => `x-${i + 1}: &a${i + 1} [*a${i}, *a${i}]`)}`;
  t.regex(await errorOf(file(aliases)), /the project expands to more than/);
  t.regex(
    await errorOf(web('', { tree: { '.env': `A=a\n${lines(40, () => 'A=$A$A')}` } })),
    /^\.env:\d+: the value expands/,
  );
  t.regex(await errorOf(web(`ports:\n${lines(99, () => '  - 1-65535')}`)), /the project expands to more than/);
  const twice = Array.from({ length: 40 }, (_, i) => [`${i}.yml`, `include: [${i + 1}.yml, ${i + 1}.yml]`]);
  const tree = { 'compose.yaml': 'include: [0.yml]', ...Object.fromEntries(twice), '40.yml': '' };
  t.regex(await errorOf({ tree }), /reads more than \d+ files/);
});

test('input that is too deep or too large is rejected', async (t) => {
  t.regex(await errorOf(file(`x-a: ${'['.repeat(50_000)}`)), /^compose.yaml:1: .*depth/);
  t.regex(await errorOf(web(`user: ${'${A:-'.repeat(99)}${'}'.repeat(99)}`)), /nested more than/);
  t.regex(await errorOf(file(`services:\n${lines(200, (i) => `  s${i}: {extends: s${i + 1}}`)}`)), /extend each other/);
  t.regex(await errorOf(file('#'.repeat(5_000_000))), /larger than 4 MiB/);
});

test('a file that cannot be read is reported with the cause', async (t) => {
  const own = web('');
  const read = () => Promise.reject(new Error("EACCES: permission denied, open 'a'"));
  await t.throwsAsync(loadProject(optionsOf(own), { ...portsOf(own), read }), {
    instanceOf: ComposeError,
    message: 'cannot read "/tests/shop/compose.yaml": permission denied',
  });
});
