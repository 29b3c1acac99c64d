import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { fleetPorts } from '../../../../schemas/fleet/fleet-ports.js';
import { machineProblems } from '../../../../fleet/maintenance/machine-health.js';
import { readProcessStatus, STARTING, ProcessStatusFile } from '../../../../fleet/state/process-status.js';
import type { Fleet } from '../../../../schemas/fleet/machines.js';

test('a restarted process is not ready until it reports so again, and its error is reported', (t) => {
  const data = mkdtempSync(path.join(tmpdir(), 'troupe-health-'));
  t.teardown(() => rmSync(data, { recursive: true }));
  mkdirSync(path.join(data, 'machine'));
  const controlMachines = [{ name: 'm1', address: '10.0.0.1' }];
  const worker: Fleet = {
    format: 1,
    cluster: 'c',
    clusterId: 'id',
    machine: 'm2',
    controlMachines,
    ports: fleetPorts,
    data,
  };
  const told = new ProcessStatusFile(data);
  told.markReady('node');
  t.deepEqual(machineProblems(worker), []);
  told.recordLine(`node: ${STARTING}`);
  told.recordLine('node: troupe: no Docker');
  t.deepEqual(machineProblems(worker), ['the node process is not ready: troupe: no Docker']);
  t.deepEqual(readProcessStatus(data).failed, { node: 'no Docker' });
  told.recordLine(`node: ${STARTING}`);
  t.deepEqual(readProcessStatus(data).failed, {});
});
