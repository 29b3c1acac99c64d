/** The driver as a program: `node main.js KUBELET_FOLDER DATA_FOLDER`. It ends with SIGTERM, and leaves its mounts as vendors' drivers do. */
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
