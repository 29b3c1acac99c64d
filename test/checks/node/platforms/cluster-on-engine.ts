/** Starts a cluster for a case whose engine is in the same network namespace as Troupe. */
import Docker from 'dockerode';
import { dockerHostOf, dockerOptions } from '../../../../node-agent/containers/docker-address.js';
import type { TestEngine } from '../../../../tools/test-runner/test-engine.js';
import { ensureTestImage } from '../../../harness/cluster/images.js';
import { startTroupe, type TroupeOptions, type TroupeProcess } from '../../../harness/cluster/troupe-process.js';
import type { PlatformContext } from '../../../harness/platforms/platform.js';

/** Builds the test image and runs `troupe up`. The cluster is removed after the case; the engine is not. */
export async function startClusterOn(
  context: PlatformContext,
  { engine, entering }: Pick<TestEngine, 'engine' | 'entering'>,
  options: TroupeOptions = {},
): Promise<TroupeProcess> {
  if (engine.kind === 'absent') throw new Error(engine.reason);
  await ensureTestImage(new Docker(dockerOptions(engine.docker)));
  const env = { DOCKER_HOST: dockerHostOf(engine.docker), ...options.as?.env };
  const as = { entering, ...options.as, env };
  return context.progress.step('troupe up', () => startTroupe(context, { runtime: 'docker', ...options, as }));
}
