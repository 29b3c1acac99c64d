/** The soak check. Runs each setup at the same time, in a network namespace with a Docker Engine of its own. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { dockerHostOf } from '../../../../node-agent/containers/docker-address.js';
import { startTestEngine } from '../../../../tools/test-runner/test-engine.js';
import { parseAmount, selectParts } from '../../runner/parts.js';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { minutes: { type: 'string', default: '90' }, 'round-seconds': { type: 'string', default: '37' } },
});
const amounts = (['minutes', 'round-seconds'] as const).map((name) => String(parseAmount(`--${name}`, values[name])));
const setups = selectParts(['embedded', 'cluster'], positionals);
const fileAt = (name: string) => fileURLToPath(new URL(name, import.meta.url));

async function passes(setup: string): Promise<boolean> {
  const { engine, entering, stop } = await startTestEngine(undefined, { isolateMounts: true, isolateResolvers: true });
  if (engine.kind === 'absent') throw new Error(engine.reason);
  const env = {
    ...process.env,
    DOCKER_HOST: dockerHostOf(engine.docker),
    TROUPE_TEST_PROGRAM: fileAt('../../../../bundle/main.js'),
  };
  const [enter, ...args] = [...entering, process.execPath, fileAt('run-setup.js'), setup, ...amounts];
  const child = spawn(enter!, args, { env, stdio: 'inherit' });
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => child.kill(signal));
  try {
    const [code] = await once(child, 'exit');
    return code === 0;
  } finally {
    await stop();
  }
}

process.exitCode = (await Promise.all(setups.map(passes))).every(Boolean) ? 0 : 1;
