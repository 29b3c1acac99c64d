import test from 'ava';
import { bindBuiltins } from '../../../tools/bind-builtins.js';

const imported = (...paths: string[]) => paths.map((path) => ({ path, kind: 'import-statement' }));

test("a chunk's imports of Node's modules become bindings that precede its code", async (t) => {
  const text = `let early=join2("a","b");import path,{join as join2,sep}from"node:path";import{EOL}from"node:os";export default[early,path.sep===sep,EOL];`;
  const bound = bindBuiltins(text, imported('node:path', 'node:os'));
  t.notRegex(bound, /\bimport/);
  t.deepEqual((await import(`data:text/javascript,${encodeURIComponent(bound)}`)).default, ['a/b', true, '\n']);
});

test('a chunk stays unchanged if a string looks like an import', (t) => {
  const text = `import{EOL}from"node:os";let template='import{join}from"node:path";';`;
  t.is(bindBuiltins(text, imported('node:os')), text);
});
