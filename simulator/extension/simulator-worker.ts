/**
 * The thread that simulates. It is bundled without code splitting, so its dynamic imports take no real time, which a
 * seed could not control.
 */
import { fileURLToPath } from 'node:url';
import { parentPort, workerData } from 'node:worker_threads';
import { setGeneratedDirectory } from '../../schemas/openapi/load.js';
import { loadExtension } from '../../sdk/process/load-extension.js';
import { World } from '../world/world.js';
import { SetupError } from './findings/finding.js';
import { validateTest } from './findings/validate-test.js';
import { shareErrorClasses } from './process/connect-fake.js';
import { SkippableClock } from './process/skippable-clock.js';
import { loadInScope } from './process/user-scope.js';
import { installVirtualGlobals } from './process/virtual-globals.js';
import type { RunPorts } from './run-plan.js';
import { type SeedResult, testSeed } from './test-seed.js';
import type { WorkerMessage, WorkerOrder } from './worker-messages.js';

/** Repeating every seed would double the time. A failing seed is always repeated. */
const REPEAT_EVERY = 25;

const { file, first, count, shrinkRunsMax, heartbeat } = workerData as WorkerOrder;
const post = (message: WorkerMessage) => parentPort!.postMessage(message);

const ports: RunPorts = {
  load: () =>
    loadExtension(file).then(
      ({ extension }) => extension,
      (error: Error) => Promise.reject(new SetupError(error.message)),
    ),
  onStep: () => void heartbeat[0]!++,
  onActivity: (text) => post({ type: 'activity', text }),
  onLine: (line) => post({ type: 'line', line }),
};

async function testSeeds(): Promise<void> {
  const world = new World(0);
  const scope = { clock: new SkippableClock(world.nature.clock), random: world.random('test'), log() {}, report() {} };
  ports.onActivity("the file's top level");
  const extension = await loadInScope(scope, ports.load);
  validateTest(extension);
  for (let seed = first; seed < first + count; seed++) {
    const onShrink = (best: SeedResult) => post({ type: 'shrinking', best });
    const options = { repeats: (seed - first) % REPEAT_EVERY === 0, shrinkRunsMax, onShrink };
    const result = await testSeed(extension, seed, ports, { ...options, onRun: () => post({ type: 'run', seed }) });
    post({ type: 'result', result });
    if (result.finding) return;
  }
}

setGeneratedDirectory(fileURLToPath(new URL('../schemas/openapi/generated', import.meta.url)));
installVirtualGlobals();
shareErrorClasses();
testSeeds().then(
  () => post({ type: 'done' }),
  (error: Error) =>
    post({ type: 'failed', isSetup: error instanceof SetupError, message: error.message, stack: error.stack }),
);
