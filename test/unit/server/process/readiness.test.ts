import { mkdirSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { readProcessStatus, STARTING, ProcessStatusFile } from '../../../../fleet/state/process-status.js';
import { isReadyNotification, READY_FD_VARIABLE, takeReadinessNotifier } from '../../../../server/process/readiness.js';

test('a process reports readiness on the descriptor from its parent, and hides it from its children', (t) => {
  const directory = mkdtempSync(path.join(tmpdir(), 'troupe-ready-'));
  t.teardown(() => rmSync(directory, { recursive: true }));
  const file = path.join(directory, 'ready');
  const environment = { [READY_FD_VARIABLE]: String(openSync(file, 'w')) };
  const notify = takeReadinessNotifier(environment);
  t.deepEqual(environment, {} as object);
  t.false(isReadyNotification(readFileSync(file, 'utf8')));
  notify();
  t.true(isReadyNotification(readFileSync(file, 'utf8')));
});

test('the supervisor records readiness from a notification, until the process starts again', (t) => {
  const data = mkdtempSync(path.join(tmpdir(), 'troupe-ready-'));
  t.teardown(() => rmSync(data, { recursive: true }));
  mkdirSync(path.join(data, 'machine'));
  const status = new ProcessStatusFile(data);
  status.markReady('gateway');
  status.recordLine('gateway: any wording');
  status.markReady('host');
  t.deepEqual(readProcessStatus(data).ready, ['gateway', 'host']);
  status.recordLine(`gateway: ${STARTING}`);
  t.deepEqual(readProcessStatus(data).ready, ['host']);
});
