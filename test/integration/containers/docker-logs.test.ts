/** The log archive with real containers. `npm run check -- logs` adds load, outages and an agent without root. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import test from 'ava';
import { until } from '../../harness/deadlines.js';
import { aPod } from '../../harness/fixtures/a-workload.js';
import { TEST_IMAGE } from '../../harness/cluster/images.js';
import { findSkipReason } from '../../harness/cluster/on-cluster.js';
import { startTroupe } from '../../harness/cluster/troupe-process.js';
import { checkOddOutput } from '../../harness/cluster/odd-output.js';

const why = await findSkipReason({ runtime: 'docker' });

(why ? test.skip : test)(
  `a crashed and deleted pod's lines are found, and a collector reads them in the CRI format${why ? ` (skipped: ${why})` : ''}`,
  async (t) => {
    const troupe = await startTroupe(t, { runtime: 'docker' });
    // The tests' engine is not the machine's own, so the files are in the data directory.
    const hostPath = { path: path.join(troupe.dataDirectory, 'container-logs', 'pods'), type: 'Directory' };
    t.true(existsSync(hostPath.path), 'a collector may be the first pod');
    await checkOddOutput(t, troupe, async () => {
      const collector = aPod('collector', {
        image: TEST_IMAGE,
        command: ['sh', '-c', 'cat /var/log/pods/default_odd_*/app/0.log'],
        container: { volumeMounts: [{ name: 'logs', mountPath: '/var/log/pods', readOnly: true }] },
        pod: { restartPolicy: 'Never', volumes: [{ name: 'logs', hostPath }] },
      });
      await troupe.kubectl.apply(collector);
      const { stdout } = await until(
        () => troupe.kubectl.run('logs collector'),
        (said) => said.stdout !== '',
      );
      t.regex(stdout, /^\d{4}-\S+\.\d{9}Z stderr F about to crash\n$/);
    });
  },
);
