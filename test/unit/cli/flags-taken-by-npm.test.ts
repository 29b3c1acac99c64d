import test from 'ava';
import { Command } from 'commander';
import { flagsTakenByNpm } from '../../../cli/flags-taken-by-npm.js';

const up = new Command('up')
  .option('--data-dir, --data <dir>')
  .option('-d, --detach')
  .option('--node-shapes <file>')
  .option('--yes');
const start = { npm_lifecycle_event: 'start' };

test('flags that npm consumed are reported with the corrected command', (t) => {
  const said = flagsTakenByNpm(up, { ...start, npm_config_data: 'true', npm_config_node_shapes: 'true' });
  t.is(
    said,
    "npm consumed --data --node-shapes: put -- before Troupe's flags, as in npm start -- --data <dir> --node-shapes <file>",
  );
  t.regex(flagsTakenByNpm(up, { ...start, npm_config_data_dir: 'true' })!, /^npm consumed --data-dir: /);
});

test('nothing is reported for npm settings, or if npm did not start the process', (t) => {
  t.is(flagsTakenByNpm(up, { ...start, npm_config_yes: 'true', npm_config_loglevel: 'silent' }), undefined);
  t.is(flagsTakenByNpm(up, { npm_config_data: 'true' }), undefined);
  t.is(flagsTakenByNpm(undefined, { ...start, npm_config_data: 'true' }), undefined);
});
