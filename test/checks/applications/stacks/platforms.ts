/** Starts the platforms that the check and the benchmark compare. All need root, and none can reach another network. */
import path from 'node:path';
import Docker from 'dockerode';
import { dockerHostOf, dockerOptions } from '../../../../node-agent/containers/docker-address.js';
import type { Progress } from '../../../../server/process/progress.js';
import { copyImages } from '../../../../tools/lab/images.js';
import { Lab } from '../../../../tools/lab/lab.js';
import { startTestEngine } from '../../../../tools/test-runner/test-engine.js';
import { findServer } from '../../../harness/lab/check-in-lab.js';
import { noUpstream, removeTroupe, TroupeProcess } from '../../../harness/cluster/troupe-process.js';
import { makeStackImages } from '../../../harness/fixtures/stack-images.js';
import { crashLab } from './crash-lab.js';
import type { Platform } from './platform.js';
import { composeTool, troupeProgram, troupeTool } from './tools.js';

const LAB_MACHINES = 3;

async function startMachine(): Promise<Omit<Platform, 'name' | 'tool'>> {
  const { engine, entering, stop } = await startTestEngine(undefined, { isolateMounts: true, isolateResolvers: true });
  if (engine.kind === 'absent') throw new Error(engine.reason);
  const directory = path.dirname(new URL(dockerHostOf(engine.docker)).pathname);
  const environment = { DOCKER_HOST: dockerHostOf(engine.docker) };
  return { directory, engines: [engine.docker], entering, environment, hosts: ['127.0.0.1'], stop };
}

async function startCompose(): Promise<Platform> {
  return { name: 'compose', tool: composeTool(), ...(await startMachine()) };
}

async function startTroupe(): Promise<Platform> {
  const machine = await startMachine();
  const as = { entering: machine.entering, env: machine.environment, program: troupeProgram };
  const troupe = new TroupeProcess({ runtime: 'docker', as });
  const stop = async () => {
    await removeTroupe(troupe);
    await machine.stop();
  };
  await stopOnFailure(troupe.ready(), stop);
  const environment = { ...machine.environment, KUBECONFIG: troupe.kubeconfig };
  return { ...machine, name: 'troupe', tool: troupeTool, environment, crash: () => troupe.crash(), stop };
}

async function startLab(progress: Progress): Promise<Platform> {
  const [nats, redis] = [await findServer('nats-server', progress), await findServer('redis-server', progress)];
  const options = { machines: LAB_MACHINES, nats, redis, dnsUpstream: noUpstream[1], onPowerChange: () => {} };
  const lab = await Lab.start(options);
  await stopOnFailure(lab.ready(progress), () => lab.stop());
  return {
    name: 'lab',
    tool: troupeTool,
    engines: lab.machines.map(({ docker }) => docker),
    entering: ['nsenter', `--net=/proc/${lab.network.pid}/ns/net`],
    directory: lab.controlPlane.directory,
    environment: { KUBECONFIG: lab.kubeconfig },
    hosts: lab.machines.map(({ plan }) => plan.address),
    crash: () => crashLab(lab),
    stop: () => lab.stop(),
  };
}

const stopOnFailure = (work: Promise<unknown>, stop: () => Promise<void>): Promise<unknown> =>
  work.catch(async (error: unknown) => {
    await stop();
    throw error;
  });

const STARTERS = { compose: startCompose, troupe: startTroupe, lab: startLab };
export type PlatformName = keyof typeof STARTERS;
export const PLATFORM_NAMES = Object.keys(STARTERS) as readonly PlatformName[];

/** Runs `work` on platforms that have the stacks' images, in the order of `names`, and removes them afterwards. */
export async function withPlatforms<T>(
  names: readonly PlatformName[],
  progress: Progress,
  work: (platforms: readonly Platform[]) => Promise<T>,
): Promise<T> {
  const starting = names.map((name) => STARTERS[name](progress));
  const stop = () => Promise.allSettled(starting.map(async (platform) => (await platform).stop()));
  const interrupt = () => void stop().then(() => process.exit(130));
  process.once('SIGINT', interrupt).once('SIGTERM', interrupt);
  try {
    const platforms = await progress.step(`Starting ${names.join(', ')}`, () => Promise.all(starting));
    const [first, ...others] = platforms.flatMap(({ engines }) => engines);
    await progress.step('Building images', async () => {
      const images = await makeStackImages(new Docker(dockerOptions(first!)));
      if (others.length > 0) await copyImages(images, first!, others);
    });
    return await work(platforms);
  } finally {
    await stop();
    process.off('SIGINT', interrupt).off('SIGTERM', interrupt);
  }
}
