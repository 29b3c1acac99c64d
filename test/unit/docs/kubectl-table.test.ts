import { globSync, readFileSync } from 'node:fs';
import test from 'ava';

const root = new URL('../../../../', import.meta.url);
const read = (path: string) => readFileSync(new URL(path, root), 'utf8');

interface Row {
  readonly commands: readonly string[];
  readonly works: string;
  readonly file: string;
}

function rows(): Row[] {
  const lines = read('test/integration/kubectl/README.md')
    .split('\n')
    .filter((line) => line.startsWith('| `'));
  return lines.map((line) => {
    const [command = '', works = '', file = ''] = line.slice(2).split(' | ');
    return {
      commands: [...command.matchAll(/`([^`]+)`/g)].map(([, said]) => said!),
      works,
      file: file.replace(/[\s|]/g, ''),
    };
  });
}

test('each command that the kubectl table lists as working occurs in the test that it names', (t) => {
  const seen = rows().filter(({ file }) => file);
  t.true(seen.length > 25);
  for (const { commands, file } of seen) {
    const [found = ''] = globSync(`test/integration/*/${file}.test.ts`, { cwd: root });
    const source = read(found).replaceAll(/', '/g, ' ');
    t.deepEqual(
      commands.filter((command) => !source.includes(command)),
      [],
      file,
    );
  }
});

test('a command without a test is listed as not working', (t) => {
  const unseen = rows().filter(({ file, works }) => !file && !works.startsWith('no:'));
  t.deepEqual(unseen, []);
});
