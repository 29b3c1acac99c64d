/**
 * A program for the power-cut test: `recorded-keys.js ROOT [unflushed]` writes key and state files below ROOT/etc as
 * Troupe does, and reports each file to ROOT/told once its write has returned.
 */
import { mkdirSync, openSync, readFileSync, renameSync, writeFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { FleetDirectory } from '../../../fleet/state/fleet-directory.js';
import { ensurePassword, makePrivateDirectory } from '../../../fleet/permissions/secret-files.js';
import { FileText } from '../../../node-agent/housekeeping/persisted-text.js';
import { renameDurablySync } from '../../../runtime/process/atomic-file.js';

const [root = '', mode] = process.argv.slice(2);
const report = openSync(join(root, 'told'), 'a');
const acknowledge = (file: string) =>
  writeSync(report, `${JSON.stringify({ file, text: readFileSync(file, 'utf8') })}\n`);
const etc = join(root, 'etc');

if (mode === 'unflushed') {
  mkdirSync(etc);
  writeFileSync(join(etc, 'key.new'), 'key');
  renameSync(join(etc, 'key.new'), join(etc, 'key'));
  acknowledge(join(etc, 'key'));
} else {
  const fleet = new FleetDirectory(join(etc, 'troupe', 'fleet.json'));
  const state = join(etc, 'node', 'state', 'text');
  for (const version of ['first', 'second'.repeat(1_000)]) {
    fleet.writeSecret('caKey', version);
    acknowledge(fleet.path('caKey'));
    await new FileText(state).write(version);
    acknowledge(state);
  }
  const password = join(makePrivateDirectory(join(etc, 'members', 'host')), 'password');
  ensurePassword(password);
  acknowledge(password);
  writeFileSync(join(etc, 'unfinished'), 'backup');
  renameDurablySync(join(etc, 'unfinished'), join(etc, 'backup'));
  acknowledge(join(etc, 'backup'));
}
