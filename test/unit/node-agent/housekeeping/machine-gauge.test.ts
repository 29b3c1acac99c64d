import { tmpdir } from 'node:os';
import test from 'ava';
import { LinuxGauge } from '../../../../node-agent/housekeeping/machine-gauge.js';

test("this machine's memory and PIDs are no eviction signal if containers run on another machine", async (t) => {
  const signals = async (gauge: LinuxGauge) => Object.keys(await gauge.observe(tmpdir(), undefined));
  t.deepEqual(await signals(new LinuxGauge(true)), ['nodefs.available', 'nodefs.inodesFree']);
  t.true((await signals(new LinuxGauge())).includes('memory.available'));
});
