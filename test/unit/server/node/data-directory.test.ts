import { chmodSync, chownSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { createDataDirectory } from '../../../../server/node/data-directory.js';
import { skipIf } from '../../../harness/skip-if.js';

const asRoot = skipIf(process.geteuid?.() === 0 ? undefined : 'only root can give a directory to another user', test);

asRoot('a data directory that another user has created where anyone can is refused', (t) => {
  const parent = mkdtempSync(path.join(tmpdir(), 'troupe-planted-'));
  t.teardown(() => rmSync(parent, { recursive: true }));
  const [own, planted] = [path.join(parent, 'own'), path.join(parent, '.troupe')];
  for (const directory of [own, planted]) mkdirSync(directory);
  chownSync(planted, 54_321, 54_321);
  t.false(createDataDirectory(planted), 'only an administrator can have put it there');
  chmodSync(parent, 0o1777);
  t.false(createDataDirectory(own));
  t.throws(() => createDataDirectory(planted), { message: /belongs to the user with ID 54321.*--data$/ });
});
