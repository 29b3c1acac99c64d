/** A stack's services find each other, and its logs are followed, while Troupe is stopped and killed. */
import { spawn } from 'node:child_process';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test from 'ava';
import { callHolderIfAny } from '../../../node-agent/dns/standby/earlier-holder.js';
import { waitFor } from '../../harness/deadlines.js';
import { TEST_IMAGE } from '../../harness/cluster/images.js';
import { findSkipReason } from '../../harness/cluster/on-cluster.js';
import { commandOf, newDataDirectory, runTroupe, startTroupe } from '../../harness/cluster/troupe-process.js';

const why =
  process.getuid?.() === 0 ? await findSkipReason({ runtime: 'docker' }) : 'only an agent that is root has DNS';
const check = why ? test.skip : test;
const LOOP = `until wget -q --spider http://my_db/sh 2>/dev/null; do sleep 1; done
while sleep 0.2; do
  echo $((i += 1))
  { wget -q --spider http://my_db/sh && echo ok; } >> /out/results 2>&1
done`;

check(`names resolve and logs resume across restarts${why ? ` (skipped: ${why})` : ''}`, async (t) => {
  const project = newDataDirectory();
  t.teardown(() => rmSync(project, { recursive: true }));
  const troupe = await startTroupe(t, { runtime: 'docker' });
  const [file, out] = [path.join(project, 'compose.yaml'), path.join(project, 'results')];
  const data = ['--data', troupe.dataDirectory];
  const services = {
    my_db: { image: TEST_IMAGE, init: true, command: 'httpd -f -h /bin' },
    web: { image: TEST_IMAGE, init: true, command: 'sh /out/loop', volumes: [`${project}:/out`] },
  };
  writeFileSync(path.join(project, 'loop'), LOOP);
  writeFileSync(file, JSON.stringify({ services }));
  await runTroupe(['stack', 'deploy', '-c', file, 'shop', ...data]);
  const followers = ['logs -n shop --no-prefix', 'stack logs shop --no-log-prefix'].map((command) => {
    const child = spawn(...commandOf([...command.split(' '), '--follow', ...data]));
    t.teardown(() => void child.kill());
    let output = '';
    child.stdout.on('data', (chunk: Buffer) => (output += chunk.toString()));
    return () => output.split('\n').slice(0, -1).map(Number);
  });
  const results = () => (existsSync(out) ? readFileSync(out, 'utf8').trim().split('\n') : []);
  const moreRequests = (count = results().length) => waitFor(() => results().length > count + 10);
  const moreLines = (count = results().length) =>
    waitFor(() => followers.every((lines) => lines().length > count + 10));

  await moreLines();
  await troupe.crash(moreRequests);
  await moreLines();
  await runTroupe(['down', '--keep-pods', ...data]);
  await moreRequests();
  await troupe.restartGateway();
  await moreLines();
  t.deepEqual(new Set(results()), new Set(['ok']));
  for (const lines of followers)
    t.deepEqual(
      lines(),
      lines().map((_, index) => index + 1),
    );
  await runTroupe(['down', ...data]);
  t.is(await callHolderIfAny(troupe.dataDirectory, 'address'), undefined);
});
