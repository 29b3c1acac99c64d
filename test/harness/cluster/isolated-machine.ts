/**
 * Gives a test its own network namespace and Docker Engine, for tests that change the network or need it exclusively.
 */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import test, { type ExecutionContext } from 'ava';
import Docker from 'dockerode';
import { startTestEngine } from '../../../tools/test-runner/test-engine.js';
import { dockerHostOf, dockerOptions } from '../../../node-agent/containers/docker-address.js';
import { ensureTestImage } from './images.js';
import { findSkipReason } from './on-cluster.js';
import { whyNoKernel } from '../service-model/kernel-node.js';
import { type ProcessOwner, startTroupe, type TroupeOptions, type TroupeProcess } from './troupe-process.js';

export interface IsolatedMachine {
  readonly owner: ProcessOwner;
  /** Runs `ip` in the namespace and returns its output. */
  ip(line: string): Promise<string>;
  /** Starts Troupe, by default with Docker. It is removed after the test. */
  start(options?: TroupeOptions): Promise<TroupeProcess>;
}

const why = whyNoKernel() ?? (await findSkipReason({ runtime: 'docker' }));

export function onIsolatedMachine(
  title: string,
  body: (t: ExecutionContext, machine: IsolatedMachine) => Promise<void>,
): void {
  if (why) return test.skip(`${title} (skipped: ${why})`, () => {});
  test.serial(title, async (t) => {
    const { engine, entering, stop } = await startTestEngine();
    t.teardown(stop);
    if (engine.kind === 'absent') return t.fail(engine.reason);
    await ensureTestImage(new Docker(dockerOptions(engine.docker)));
    const owner = { entering, env: { DOCKER_HOST: dockerHostOf(engine.docker) } };
    const [enter = '', ...args] = entering;
    await body(t, {
      owner,
      ip: async (line) => (await promisify(execFile)(enter, [...args, 'ip', ...line.split(' ')])).stdout,
      start: (options) => startTroupe(t, { runtime: 'docker', ...options, as: owner }),
    });
  });
}
