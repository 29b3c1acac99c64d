/** The RDB version of an installed server comes from the server itself. */
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { snapshotFormatOf } from '../../../fleet/state/snapshot-format.js';
import { findServer } from '../../harness/programs/debian-binary.js';
import { newDataDirectory } from '../../harness/cluster/troupe-process.js';

const redis = findServer('redis-server');

/** A server that reports this version, and otherwise runs the script. */
function aServer(t: ExecutionContext, version: string, script: string): string {
  const directory = newDataDirectory();
  t.teardown(() => rmSync(directory, { recursive: true }));
  const file = path.join(directory, 'redis-server');
  const text = `#!/bin/sh\n[ "$1" = --version ] && echo Redis server v=${version} && exit\n${script}\n`;
  writeFileSync(file, text, { mode: 0o755 });
  return file;
}

const withRedis = redis.binary === undefined ? test.skip : test;
const why = redis.binary === undefined ? ` (skipped: ${redis.why})` : '';

withRedis(`a real server's format does not depend on the version that it reports${why}`, (t) => {
  const formats = ['7.0.0', '99.0.0'].map((version) =>
    snapshotFormatOf(aServer(t, version, `exec ${redis.binary} "$@"`)),
  );
  t.true(formats[0]! >= 10);
  t.is(formats[1], formats[0]);
});

withRedis(`a real server exits by itself after it has shown its format${why}`, (t) => {
  const server = aServer(t, '7.0.0', `timeout 60 ${redis.binary} "$@"; touch "$0.exited"`);
  snapshotFormatOf(server);
  t.true(existsSync(`${server}.exited`));
});

test('a format that is later than the table is recognized, and the table applies if the server writes none', (t) => {
  t.is(snapshotFormatOf(aServer(t, '9.2.0', 'printf REDIS00171 > dump.rdb')), 17);
  t.is(snapshotFormatOf(aServer(t, '10.0.0', 'printf VALKEY081 > dump.rdb')), 81);
  t.is(snapshotFormatOf(aServer(t, '8.8.0', 'exit 1')), 14);
});
