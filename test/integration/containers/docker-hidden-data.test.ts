/** A private mount hides the data directory from the engine, as the confinement of a snap does. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { findSkipReason } from '../../harness/cluster/on-cluster.js';
import { troupeEntryPoint } from '../../harness/cluster/troupe-process.js';
import { deadlineFor } from '../../harness/deadlines.js';

const why = process.geteuid?.() === 0 ? await findSkipReason({ runtime: 'docker' }) : 'needs root';
const withDocker = why ? test.skip : test;

withDocker(`an engine that cannot see the data directory is refused${why ? ` (skipped: ${why})` : ''}`, (t) => {
  const data = mkdtempSync(path.join(tmpdir(), 'troupe-hidden-'));
  t.teardown(() => rmdirSync(data));
  const hiding = ['--mount', 'sh', '-c', 'mount -t tmpfs -o mode=700 none "$0" && exec "$@"', data];
  const up = [process.execPath, troupeEntryPoint, 'up', '--data', data, '--api', '127.0.0.1:0'];
  const { status, stderr } = spawnSync('unshare', [...hiding, ...up], { encoding: 'utf8', timeout: deadlineFor() });
  t.regex(stderr, /the Docker Engine cannot see the data directory .* snap/);
  t.is(status, 1);
});
