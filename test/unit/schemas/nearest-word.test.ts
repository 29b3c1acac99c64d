import test from 'ava';
import { editDistance, nearestWord } from '../../../schemas/nearest-word.js';
import { describeUnknownCommand } from '../../../cli/unknown-command.js';

const commands = ['up', 'down', 'status', 'completion', 'host', 'gateway', 'explain-placement'];

test('a transposition, insertion, deletion or substitution each counts as one edit', (t) => {
  for (const [from, to, changes] of [
    ['status', 'status', 0],
    ['stauts', 'status', 1],
    ['statuss', 'status', 1],
    ['staus', 'status', 1],
    ['stotus', 'status', 1],
    ['', 'up', 2],
    ['down', 'up', 4],
  ] as const)
    t.is(editDistance(from, to), changes, `${from} → ${to}`);
});

test('the closest command is found, and none for a dissimilar word', (t) => {
  t.is(nearestWord('stauts', commands), 'status');
  t.is(nearestWord('gatway', commands), 'gateway');
  t.is(nearestWord('explain-placment', commands), 'explain-placement');
  t.is(nearestWord('frobnicate', commands), undefined);
  t.is(nearestWord('x', []), undefined);
});

test('an unknown command gets a one-line error with a suggestion', (t) => {
  t.regex(describeUnknownCommand('stauts', commands), /^unknown command "stauts"; did you mean .*status\?$/);
  t.regex(describeUnknownCommand('stop', commands), /did you mean .*down\?$/);
  t.regex(describeUnknownCommand('constructor', commands), /--help-all lists all commands$/);
  t.regex(
    describeUnknownCommand('frobnicate', commands),
    /^unknown command "frobnicate"; .*--help-all lists all commands$/,
  );
  t.regex(describeUnknownCommand('get', commands), /^get is a command of the built-in client: .* get …$/);
  t.regex(describeUnknownCommand('top', commands, 'pods'), /^top is a kubectl command; .* https:/);
  t.regex(describeUnknownCommand('delete', commands, 'cluster'), /^to delete a cluster, run .*down .*--purge$/);
  t.regex(describeUnknownCommand('delete', commands, 'pod'), /^delete is a command of the built-in client/);
  t.regex(describeUnknownCommand('get', commands, 'clusters'), /^to list clusters, run .*status$/);
  for (const [word, next] of [['kubeconfig'], ['get', 'kubeconfig']] as const)
    t.regex(describeUnknownCommand(word, commands, next), /^the kubeconfig is admin\.kubeconfig in the data directory/);
  t.regex(describeUnknownCommand('load', commands, 'docker-image'), /^to load an image, run .*image import/);
  t.regex(describeUnknownCommand('bench', commands), /^bench is a development command and requires a source checkout/);
  t.notRegex(describeUnknownCommand('a\nb'.repeat(1_000), commands), /\n/);
});
