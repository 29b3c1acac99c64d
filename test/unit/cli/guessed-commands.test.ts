import test from 'ava';
import { adviceForGuess } from '../../../cli/guessed-commands.js';

test('a habit from another tool leads to the command that does it', (t) => {
  t.regex(adviceForGuess('compose', '-f')!, /stack up -f compose\.yaml$/);
  t.regex(adviceForGuess('up', '-f')!, /stack up -f compose\.yaml$/);
  t.regex(adviceForGuess('compose', 'config')!, /stack convert$/);
  t.regex(adviceForGuess('stack', 'pull')!, /--pull always$/);
  t.regex(adviceForGuess('node', 'ls')!, /machines --help$/);
  t.regex(adviceForGuess('run', 'nginx')!, /Compose file/);
});

test('a valid command line gets no advice', (t) => {
  for (const line of ['compose up', 'stack --help', 'node --bus', 'run --fleet', 'gateway --config', 'backup config'])
    t.is(adviceForGuess(line.split(' ')[0]!, line.split(' ')[1]!), undefined, line);
});
