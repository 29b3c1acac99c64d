import test from 'ava';
import { normalizeArgs, checkCommand } from '../../../../../cli/commands/k/command-words.js';

const ordered = (line: string): string => normalizeArgs(line.split(' ')).join(' ');

test('a missing -- before an exec command is restored', (t) => {
  t.is(ordered('exec web ls -l'), 'exec web -- ls -l');
  t.is(ordered('exec -it web -- sh'), 'exec -it web -- sh');
  t.is(ordered('get pods -A'), 'get pods -A');
});

test('the namespace flag may precede the command, as with kubectl', (t) => {
  t.is(ordered('-n shop get pods'), 'get -n shop pods');
  t.is(ordered('--namespace=shop --kubeconfig file get pods'), 'get --namespace=shop --kubeconfig file pods');
  t.is(ordered('-n shop exec web ls -n'), 'exec -n shop web -- ls -n');
  t.is(ordered('-n'), '-n');
});

test('a command that only kubectl has is rejected with the list of supported commands', (t) => {
  const known = ['get', 'apply'];
  t.is(checkCommand(['get', 'pods'], known), undefined);
  t.is(checkCommand(['--help'], known), undefined);
  t.is(checkCommand([], known), undefined);
  t.regex(
    checkCommand(['top', 'pods'], known)!,
    /^error: .* no command "top", only get, apply\. kubectl has them all: \S+$/,
  );
});
