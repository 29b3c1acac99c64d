/** The check `rehearsal-mistakes`. It runs compare.ts in a network namespace with a Docker Engine of its own. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { dockerHostOf } from '../../../../../node-agent/containers/docker-address.js';
import { startTestEngine } from '../../../../../tools/test-runner/test-engine.js';

const { engine, entering, stop } = await startTestEngine(undefined, { isolateMounts: true, isolateResolvers: true });
if (engine.kind === 'absent') throw new Error(engine.reason);
const program = fileURLToPath(new URL('compare.js', import.meta.url));
const [enter, ...args] = [...entering, process.execPath, program, ...process.argv.slice(2)];
const child = spawn(enter!, args, {
  env: { ...process.env, DOCKER_HOST: dockerHostOf(engine.docker) },
  stdio: 'inherit',
});
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => child.kill(signal));
try {
  process.exitCode = (await once(child, 'exit'))[0] ?? 1;
} finally {
  await stop();
}
