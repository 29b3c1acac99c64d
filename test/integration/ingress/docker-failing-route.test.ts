/** A site that answers every request with 503, on real containers. */
import { execFile } from 'node:child_process';
import path from 'node:path';
import { promisify } from 'node:util';
import test from 'ava';
import type { ProblemList } from '../../../schemas/problems/problem.js';
import { TEST_IMAGE } from '../../harness/cluster/images.js';
import { onIsolatedMachine } from '../../harness/cluster/isolated-machine.js';
import { runTroupe } from '../../harness/cluster/troupe-process.js';
import { until } from '../../harness/deadlines.js';
import { aDeployment } from '../../harness/fixtures/a-workload.js';
import { findServer } from '../../harness/programs/debian-binary.js';

const TITLE = 'a wrong targetPort fails the trace and is a problem, until it is corrected';
const SITE = 'http://web.localhost/';
const REQUEST = `require('node:http').get('http://127.0.0.1/', { headers: { host: 'web.localhost' } }, (response) => {
  console.log(response.statusCode);
  response.resume();
}).on('error', ({ code }) => console.log(code));`;

const haproxy = findServer('haproxy');
const command = ['sh', '-c', 'echo hi > /tmp/index.html; exec httpd -f -p 8000 -h /tmp'];

if (haproxy.binary === undefined) test.skip(`${TITLE} (skipped: ${haproxy.why})`, () => {});
else
  onIsolatedMachine(TITLE, async (t, machine) => {
    const { owner } = machine;
    Object.assign(owner.env!, { PATH: `${path.dirname(haproxy.binary)}:${process.env['PATH']}` });
    const { kubectl: k, dataDirectory } = await machine.start();
    const [enter = '', ...entering] = owner.entering ?? [];
    const request = async () =>
      (await promisify(execFile)(enter, [...entering, process.execPath, '-e', REQUEST])).stdout.trim();
    const troupe = (...args: string[]): Promise<{ stdout: string; code?: number }> =>
      runTroupe([...args, '--data', dataDirectory], owner).catch((failure) => failure);
    const listProblems = async () =>
      (JSON.parse((await troupe('problems', '-n', 'default', '-o', 'json')).stdout) as ProblemList).problems;

    await k.apply(aDeployment('web', { replicas: 1, image: TEST_IMAGE, command }));
    await k.ok('rollout status deployment web --timeout=60s');
    await k.ok('expose deployment web --port=80 --target-port=8080');
    await k.ok('create ingress web --rule=web.localhost/*=web:80');
    await until(request, (status) => status === '503');
    const failed = await troupe('ingress-proxy', 'trace', SITE);
    t.is(failed.code, 1);
    t.regex(failed.stdout, /✗ answer +web-\S+ \(\S+:8080\): nothing listens on that port\n.*\nIt fails: 503\.\n$/);
    const problems = await until(
      () => request().then(listProblems),
      ({ length }) => length > 0,
      60_000,
    );
    t.like(problems, [{ reason: 'RouteFailing', owner: { kind: 'Ingress', name: 'web' } }]);
    t.regex(problems[0]!.cause, /^Most requests for http:\/\/web.localhost\/ get 503: .* nothing listens/);

    await k.ok(['patch', 'service', 'web', '-p', '{"spec":{"ports":[{"port":80,"targetPort":8000}]}}']);
    await until(listProblems, ({ length }) => length === 0);
    const passed = await troupe('ingress-proxy', 'trace', SITE);
    t.regex(passed.stdout, /A pod serves the request\.\n$/);
    t.deepEqual([passed.code, await request()], [undefined, '200']);
  });
