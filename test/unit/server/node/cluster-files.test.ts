import test from 'ava';
import { isClusterFile } from '../../../../server/node/data-directory.js';

test("a purge deletes Troupe's logs and temporary files, and not the user's beside them", (t) => {
  const own = ['troupe.log.2', 'audit-2026-01-31T23-59-59.000.log', 'run.json.412.new', 'store.next', 'helm-runs'];
  const users = ['payments.log', 'audit-notes.log', 'thesis.new', '.next', 'config.next'];
  t.deepEqual([...own, ...users].filter(isClusterFile), own);
});
