/** `down` terminates containers gracefully, and leaves those of another data directory's cluster running. */
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import test from 'ava';
import { TEST_IMAGE } from '../../harness/cluster/images.js';
import { findSkipReason } from '../../harness/cluster/on-cluster.js';
import { newDataDirectory, runTroupe, startTroupe } from '../../harness/cluster/troupe-process.js';

const why = await findSkipReason({ runtime: 'docker' });
const check = why ? test.skip : test.serial;

/** Logs its preStop hook and SIGTERM to its volume. */
const database = [
  {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name: 'data' },
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } },
  },
  {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'db' },
    spec: {
      containers: [
        {
          name: 'main',
          image: TEST_IMAGE,
          command: [
            'sh',
            '-c',
            "trap 'echo saved >> /data/log; exit 0' TERM; touch /data/log; while :; do sleep 0.1; done",
          ],
          lifecycle: { preStop: { exec: { command: ['sh', '-c', 'echo asked >> /data/log'] } } },
          volumeMounts: [{ name: 'data', mountPath: '/data' }],
        },
      ],
      volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }],
    },
  },
];

check(
  `down runs the preStop hook and sends SIGTERM, but not from a copy of the data directory${why ? ` (skipped: ${why})` : ''}`,
  async (t) => {
    const troupe = await startTroupe(t, { runtime: 'docker' });
    const k = troupe.kubectl;
    for (const object of database) await k.apply(object);
    await k.ok('wait --for=condition=Ready pod/db --timeout=60s');
    const containerId = async () => (await k.get('pod db')).status.containerStatuses[0].containerID;
    const before = await containerId();

    const copy = newDataDirectory();
    t.teardown(() => rmSync(copy, { recursive: true, force: true }));
    mkdirSync(copy, { recursive: true });
    for (const name of ['cluster-id', 'store'])
      cpSync(path.join(troupe.dataDirectory, name), path.join(copy, name), { recursive: true });
    await t.throwsAsync(runTroupe(['up', '--data', copy, '--runtime', 'docker', '--api', '127.0.0.1:0']), {
      message: /is a copy of .*, which is running, .* --runtime simulated/,
    });
    const down = await runTroupe(['down', '--data', copy]);
    t.regex(down.stdout + down.stderr, /^Left the containers running: they belong to /m);
    t.is(await containerId(), before);

    const kept = await runTroupe(['down', '--keep-pods', '--data', troupe.dataDirectory]);
    t.regex(kept.stdout + kept.stderr, /^Pods keep running\. /m);
    const ended = await runTroupe(['down', '--data', troupe.dataDirectory]);
    t.regex(ended.stderr, /^Terminating 1 pod \(at most 22 s\) …$/m);
    const volumes = path.join(troupe.dataDirectory, 'claimed-volumes');
    t.is(readFileSync(path.join(volumes, readdirSync(volumes)[0]!, 'log'), 'utf8'), 'asked\nsaved\n');
  },
);
