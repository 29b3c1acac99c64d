import test from 'ava';
import { helpAsFlag } from '../../../cli/help-word.js';

test('a leading "help" becomes --help, and is an ordinary argument elsewhere', (t) => {
  t.deepEqual(helpAsFlag(['help', 'k', 'get']), ['k', 'get', '--help']);
  t.deepEqual(helpAsFlag(['help']), ['--help']);
  t.deepEqual(helpAsFlag(['k', 'delete', 'pod', 'help']), ['k', 'delete', 'pod', 'help']);
});
