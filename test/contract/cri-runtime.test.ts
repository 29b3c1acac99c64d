import test from 'ava';
import { dependencyProblem } from '../../server/dependencies/plan-dependencies.js';
import { type BareMachine, startBareMachine } from '../harness/platforms/bare-machine.js';
import { driverChecks } from './driver-checks.js';
import { type RemoteDriver, startRemoteDriver } from './remote-driver.js';
import { whyNoKernel } from '../harness/service-model/kernel-node.js';

// The machine's containerd comes with Docker. `npm run check -- containerd` runs the same checks on the newest one.
const why = whyNoKernel() ?? (dependencyProblem('containerd') ?? dependencyProblem('ctr'))?.cause;
let machine: BareMachine | undefined;
let driver: RemoteDriver | undefined;

test.before(async () => {
  if (why) return;
  machine = await startBareMachine();
  driver = await startRemoteDriver(machine);
});

test.after.always(async () => {
  await driver?.stop();
  await machine?.stop();
});

for (const title of Object.keys(driverChecks)) {
  if (why) test.skip(`containerd: ${title} (skipped: ${why})`, () => {});
  else test.serial(`containerd: ${title}`, (t) => t.notThrowsAsync(driver!.check(title)));
}
