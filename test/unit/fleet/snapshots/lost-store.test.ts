import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { nextSnapshotFile, snapshotsDirectory } from '../../../../fleet/snapshots/local-snapshots.js';
import { assertHasFleetStore } from '../../../../fleet/snapshots/lost-store.js';
import type { Fleet } from '../../../../schemas/fleet/machines.js';

test("a fleet's only control-plane node does not start with snapshots, but without Redis' files", (t) => {
  const data = mkdtempSync(path.join(tmpdir(), 'troupe-lost-'));
  t.teardown(() => rmSync(data, { recursive: true }));
  const check = (...names: string[]) => {
    const controlMachines = names.map((name) => ({ name, address: '127.0.0.1' }));
    return () => assertHasFleetStore({ data, machine: 'm1', controlMachines } as unknown as Fleet);
  };
  t.notThrows(check('m1'));
  mkdirSync(snapshotsDirectory(data));
  writeFileSync(nextSnapshotFile(data, 'regular', 0), '');
  t.throws(check('m1'), { message: /has lost its store.*1-regular-/ });
  t.notThrows(check('m1', 'm2', 'm3'));
  t.notThrows(check('m2'));
  mkdirSync(path.join(data, 'redis', 'appendonlydir'), { recursive: true });
  t.notThrows(check('m1'));
});
