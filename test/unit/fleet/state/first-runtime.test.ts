import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { readFirstRuntime, recordFirstRuntime } from '../../../../fleet/state/first-runtime.js';
import type { FleetDirectory } from '../../../../fleet/state/fleet-directory.js';

test('a machine that reboots before its agent has started still knows the runtime that it joined with', (t) => {
  const root = mkdtempSync(path.join(tmpdir(), 'troupe-first-runtime-'));
  t.teardown(() => rmSync(root, { recursive: true }));
  const directory = { directory: root, read: () => ({ data: root }) } as unknown as FleetDirectory;
  t.is(readFirstRuntime(directory), undefined);
  recordFirstRuntime(directory, 'containerd');
  t.is(readFirstRuntime(directory), 'containerd');
});
