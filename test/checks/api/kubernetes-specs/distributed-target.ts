/** Runs specs on the cluster of `troupe up --hosts 3 --nodes 3`, on an imitation of Docker Desktop. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { loadStandInImagesInto, type StandInImage } from '../../../harness/lab/stand-in-images.js';
import { runCases } from '../../../harness/platforms/run-cases.js';
import type { Platform } from '../../../harness/platforms/platform.js';
import type { SpecTarget } from './run-specs.js';

const NODES = 3;
/** The resolver of the engine's machine. */
const RESOLVER = '192.168.77.2';

export function checkDistributed(
  images: readonly StandInImage[],
  check: (target: SpecTarget) => Promise<boolean>,
): Promise<void> {
  const platform: Platform = {
    summary: `${NODES} nodes in containers`,
    async run(context) {
      const { progress } = context;
      const { startUserMachine } = await import('../../../harness/platforms/user-machine.js');
      const { root, docker, onEngineMachine, userNetwork } = await startUserMachine(context, 'desktop');
      const resolver = path.join(import.meta.dirname, 'empty-resolver.js');
      await onEngineMachine(`'${process.execPath}' '${resolver}' ${RESOLVER} > /dev/null 2>&1 &`);
      await progress.step('Loading images', () => loadStandInImagesInto(docker, images, progress));
      await progress.step('Starting the cluster', () =>
        root.troupe('up', '--hosts', '3', '--nodes', String(NODES), '--detach'),
      );
      const data = root.dataDirectory;
      const nodeLogs = Array.from({ length: NODES }, (_, i) => `node-${i + 1}`).map((node) => [
        `${node}.log`,
        path.join(data, 'distributed', node, 'node.log'),
      ]);
      const isPassed = await check({
        entering: userNetwork,
        directory: path.dirname(data),
        kubeconfig: path.join(data, 'admin.kubeconfig'),
        nodes: NODES,
        logs: {
          'troupe.log': path.join(data, 'troupe.log'),
          ...Object.fromEntries(nodeLogs.filter(([, file]) => existsSync(file!))),
        },
      });
      if (!isPassed) throw new Error('some specs have failed');
    },
  };
  return runCases(['distributed'], async () => platform, []);
}
