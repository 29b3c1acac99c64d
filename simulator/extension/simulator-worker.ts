/**
 * The thread that simulates. It is bundled without code splitting, so its dynamic imports take no real time, which a
 * seed could not control.
 */
import { fileURLToPath } from 'node:url';
import { parentPort, workerData } from 'node:worker_threads';
import { setGeneratedDirectory } from '../../schemas/openapi/load.js';
import type { Extension } from '../../sdk/definitions/extension.js';
import { loadExtension } from '../../sdk/process/load-extension.js';
import { World } from '../world/world.js';
import { describeError, SetupError } from './findings/finding.js';
import { validateTest } from './findings/validate-test.js';
import { shareErrorClasses } from './process/connect-fake.js';
import { SkippableClock } from './process/skippable-clock.js';
import { loadInScope, type UserScope } from './process/user-scope.js';
import { installVirtualGlobals } from './process/virtual-globals.js';
import type { RunPorts } from './run-plan.js';
import { type SeedResult, testSeed } from './test-seed.js';
import type { SeedRequest, WorkerData, WorkerMessage } from './worker-messages.js';

const { heartbeat } = workerData as WorkerData;
const post = (message: WorkerMessage) => parentPort!.postMessage(message);
let loaded: { readonly file: string; readonly extension: Extension } | undefined;

const portsFor = (file: string): RunPorts => ({
  load: () =>
    loadExtension(file).then(
      ({ extension }) => extension,
      (error: Error) => Promise.reject(new SetupError(error.message)),
    ),
  onStep: () => void heartbeat[0]!++,
  onActivity: (text) => post({ type: 'activity', text }),
  onLine: (line) => post({ type: 'line', line }),
});

/** Evaluates the file for its test settings, from which plans are generated. */
async function loadSettings(ports: RunPorts): Promise<Extension> {
  const world = new World(0);
  const [clock, random] = [new SkippableClock(world.nature.clock), world.random('test')];
  const scope: UserScope = { clock, random, log() {}, report() {}, pauseFor: (work) => work };
  ports.onActivity("the file's top level");
  const extension = await loadInScope(scope, ports.load);
  validateTest(extension);
  return extension;
}

async function answer({ file, seed, ...options }: SeedRequest): Promise<WorkerMessage> {
  const ports = portsFor(file);
  try {
    if (loaded?.file !== file) loaded = { file, extension: await loadSettings(ports) };
    const onShrink = (best: SeedResult) => post({ type: 'shrinking', best });
    const onRun = () => post({ type: 'run' });
    const result = await testSeed(loaded.extension, seed, ports, { ...options, onShrink, onRun });
    const { heapUsed, external } = process.memoryUsage();
    return { type: 'result', result, usedMb: (heapUsed + external) / 2 ** 20 };
  } catch (error) {
    const { message, stack } = error as Error;
    return { type: 'failed', isSetup: error instanceof SetupError, message, stack };
  }
}

/** Nothing listens during a seed, so the thread exits if the user's code awaits something that never happens. */
function serve(): void {
  parentPort!.once('message', (request: SeedRequest) => void answer(request).then(post).then(serve));
}

setGeneratedDirectory(fileURLToPath(new URL('../schemas/openapi/generated', import.meta.url)));
installVirtualGlobals();
shareErrorClasses();
// Node's own handler calls process.exit, which the user's code is not allowed to do.
process.on('uncaughtException', (error) => post({ type: 'crashed', cause: describeError(error) }));
serve();
