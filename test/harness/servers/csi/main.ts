/**
 * Runs the directory driver as a process: `node main.js KUBELET_DIRECTORY DATA_DIRECTORY`. It exits on SIGTERM and
 * leaves its mounts in place, as vendors' drivers do.
 */
import { DirectoryDriver } from './directory-driver.js';

const [, , root = '', data = ''] = process.argv;
const driver = new DirectoryDriver(root, data);
await driver.start();
const alive = setInterval(() => {}, 60_000);
process.once('SIGTERM', () => {
  clearInterval(alive);
  driver.stop();
  process.exit(0);
});
