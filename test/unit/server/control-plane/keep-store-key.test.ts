import { mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { keepStoreKey, recoverAcceptedKey } from '../../../../server/control-plane/keep-store-key.js';
import { readStoreKey, writeStoreKey } from '../../../../server/control-plane/store-key-file.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

const [RIGHT, WRONG] = [Buffer.alloc(32, 1), Buffer.alloc(32, 2)];

function aKeyFile(t: ExecutionContext, secret: Buffer): string {
  const directory = mkdtempSync(path.join(tmpdir(), 'troupe-key-'));
  t.teardown(() => rmSync(directory, { recursive: true }));
  const file = path.join(directory, 'store.key');
  writeStoreKey(file, secret);
  return file;
}

const keysSetAside = (file: string): (Buffer | undefined)[] =>
  readdirSync(path.dirname(file))
    .filter((name) => name.includes('.replaced-'))
    .map((name) => readStoreKey(path.join(path.dirname(file), name)).secret);

test('a key that the store has accepted replaces another one, which is kept', (t) => {
  const [file, copy] = [aKeyFile(t, WRONG), aKeyFile(t, RIGHT)];
  keepStoreKey(copy, RIGHT, { clock: new ManualClock(), logger: silentLogger })();
  t.deepEqual(recoverAcceptedKey(file, copy), RIGHT);
  t.deepEqual(keysSetAside(file), [WRONG]);
});

test("the administrator's file overrides a copy that the store has not accepted, which is kept", (t) => {
  const [file, copy] = [aKeyFile(t, RIGHT), aKeyFile(t, WRONG)];
  t.deepEqual(recoverAcceptedKey(file, copy), RIGHT);
  t.deepEqual(keysSetAside(file), [WRONG]);
});

test('a deleted key is restored, but not into a directory that has replaced its own', (t) => {
  const [file, clock] = [aKeyFile(t, RIGHT), new ManualClock()];
  const stop = keepStoreKey(file, RIGHT, { clock, logger: silentLogger });
  rmSync(file);
  clock.jump(2_000);
  t.deepEqual(readStoreKey(file).secret, RIGHT);
  const directory = path.dirname(file);
  renameSync(directory, path.join(path.dirname(aKeyFile(t, WRONG)), 'moved'));
  mkdirSync(directory);
  clock.jump(5_000);
  stop();
  t.deepEqual(readdirSync(directory), []);
});
