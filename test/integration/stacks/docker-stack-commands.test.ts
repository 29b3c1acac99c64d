/** `run`, `exec`, `cp`, `stop` and the import of volumes, with real containers. */
import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdirSync, readFileSync, readlinkSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import Docker from 'dockerode';
import { buildBusyboxImage } from '../../../node-agent/containers/docker/local-image.js';
import { onCluster } from '../../harness/cluster/on-cluster.js';
import { StackCli } from '../../harness/cluster/stack-cli.js';
import { aProject } from '../../harness/cluster/stack-project.js';

const check = await onCluster({ runtime: 'docker' });

const image = 'troupe/test-stack-commands:1';
const idle = { image, init: true, restart: 'always', command: 'sleep 9999' };
let built: Promise<unknown> | undefined;
const buildImage = () => (built ??= buildBusyboxImage(new Docker(), image, { changes: ['VOLUME /unlisted'] }));
const docker = async (...args: string[]): Promise<string> => (await promisify(execFile)('docker', args)).stdout;
const sh = (line: string, script: string): string[] => [...line.split(' '), 'sh', '-c', script];

check('run passes on input, output, the exit code and Ctrl-C, and takes no traffic', async (t, { troupe }) => {
  await buildImage();
  const web = { ...idle, environment: { A: 'file', B: 'file' }, volumes: ['data:/data'], depends_on: ['db'] };
  const file = { services: { db: idle, web }, volumes: { data: {} }, networks: { default: { internal: true } } };
  const { stack } = aProject(troupe, 'once', file);
  const k = troupe.kubectl.in('once');
  const first = stack.start(
    sh('run --rm -e B=$(A) web', 'printf "\\377$A $B "; tee /data/in; echo oops >&2; exit 7'),
    'input',
  );
  const chunks: Buffer[] = [];
  first.child.stdout!.on('data', (chunk: Buffer) => chunks.push(chunk));
  const { code, stderr } = await first.ended;
  t.is(code, 7, stderr);
  t.is(Buffer.concat(chunks).toString('latin1'), '\xfffile $(A) input');
  t.regex(stderr, /^oops$/m);
  t.notRegex(await k.ok('get pods,secrets,deployments -o name'), /web/);
  await stack.ok('up');
  t.is((await stack.ok('exec web cat /data/in')).stdout, 'input');
  t.regex(await stack.fails('run --rm --no-deps -u missing web true'), /cannot start/);

  const waiting = stack.start(
    sh('run --no-deps -u nobody web', 'trap "echo bye; exit" TERM; id -un; sleep 9999 & wait'),
  );
  await waiting.prints(/^nobody$/m);
  t.notRegex(await k.ok('get endpointslices -o json'), /web-run/);
  t.regex(await k.ok('get networkpolicies -o name'), /web-run/);
  t.like(await waiting.stop('SIGINT'), { code: 130, stdout: 'nobody\nbye\n' });
  t.notRegex(await k.ok('get pods -o name'), /web-run/);
  t.is((await stack.ok('run --no-deps web seq 300000')).stdout.split('\n').length, 300_001);
  t.regex((await stack.ok('down -v')).stdout, /^Deleted namespace/m);
});

check('exec and cp reach every replica, whose VOLUME survives a stop and a restart', async (t, { troupe }) => {
  await buildImage();
  const { stack, directory } = aProject(troupe, 'files', { services: { web: { ...idle, user: '1000', scale: 2 } } });
  await stack.ok('up');
  t.is((await stack.ok(sh('exec -u root -w /etc -e A=b=c web', 'echo $(id -u) $PWD $A'))).stdout, '0 /etc b=c\n');
  const [name, bytes] = ['long'.repeat(40), randomBytes(3_000_000)];
  mkdirSync(path.join(directory, 'tree'));
  writeFileSync(path.join(directory, 'tree', name), bytes);
  symlinkSync(name, path.join(directory, 'tree/link'));
  await stack.ok('cp tree web:/unlisted');
  await stack.ok(`cp tree/${name} web:/unlisted/single`);
  for (const command of ['stop', 'start', 'restart']) await stack.ok(command);
  await stack.ok('cp --index 2 web:/unlisted/tree back');
  await stack.ok('cp web:/unlisted/single .');
  for (const copy of [`back/${name}`, 'single']) t.true(readFileSync(path.join(directory, copy)).equals(bytes));
  t.is(readlinkSync(path.join(directory, 'back/link')), name);
  t.regex(await stack.fails('cp web:/missing .'), /No such file/);
  t.regex(await stack.fails('cp tree web:/missing/tree'), /No such file/);
  t.regex(await stack.fails('cp web:/unlisted/tree single'), /not a directory/);
});

check("Docker's volume is named, and is copied only whole, unused and into an empty one", async (t, { troupe }) => {
  await buildImage();
  const name = `moved${process.pid}`;
  const file = { services: { db: { ...idle, volumes: ['orders:/data'] } }, volumes: { orders: {} } };
  const { stack, directory } = aProject(troupe, name, file);
  const inDocker = (script: string, flags = '--rm') =>
    docker(...sh(`run ${flags} --network none -v ${name}_orders:/data ${image}`, script));
  const list = 'cd /data; find . | sort | xargs stat -c "%N %u:%g %a %h"; cat .hidden';
  const original = await inDocker(
    `cd /data; mkdir d; echo rows > d/f; ln d/f .hidden; ln -s /etc/passwd link; ln -s d/f near; chown -Rh 70:71 .; chmod 4750 d/f; chmod 700 .; ${list}`,
  );
  t.teardown(async () => void (await docker('volume', 'rm', `${name}_orders`)));
  const up = `up --import-volumes --import-image ${image}`;
  t.regex((await stack.ok('up')).stderr, /Warning: .*Docker's volume moved\d+_orders.*--import-volumes/);
  await stack.ok('exec db touch /data/new');
  t.regex(await stack.fails(up), /uses its target/);
  await stack.ok('stop');
  t.regex(await stack.fails(up), /is not empty/);
  await stack.ok('down -v');
  const user = (await inDocker('sleep 9999', '-d')).trim();
  const refused = await stack.start(up).ended;
  await docker('rm', '-fv', user);
  t.regex(refused.stderr, /which container \S+ uses/);

  // The archive ends after a whole entry, which tar does not notice.
  const cutting =
    '#!/bin/sh\nPATH=${PATH#*:}\n[ "$1" = run ] || exec docker "$@"\ndocker "$@" | head -c 512; head -c 1024 /dev/zero; exit 1';
  writeFileSync(path.join(directory, 'docker'), cutting, { mode: 0o755 });
  const broken = new StackCli(troupe.kubeconfig, directory, { PATH: `${directory}:${process.env['PATH']}` });
  t.regex(await broken.fails(up), /failed to import .*docker failed/);
  t.regex(await stack.fails('up'), /did not finish/);
  await stack.ok(up);
  t.is((await stack.ok(sh('exec db', list))).stdout, original);
  t.regex((await stack.ok(up)).stdout, /^db +unchanged/m);
  t.is(await inDocker(list), original);
});

check("Compose's anonymous volumes are copied, or named if they have no claim", async (t, { troupe }) => {
  await buildImage();
  const name = `unnamed${process.pid}`;
  const { stack } = aProject(troupe, name, { services: { db: idle, many: { ...idle, scale: 2 } } });
  for (const service of ['db', 'many']) {
    const labels = [`project=${name}`, `service=${service}`, 'oneoff=False'].map(
      (one) => `-l com.docker.compose.${one}`,
    );
    t.teardown(async () => void (await docker('rm', '-fv', `${name}-${service}`)));
    await docker(
      ...sh(`run --name ${name}-${service} --network none ${labels.join(' ')} ${image}`, 'echo rows > /unlisted/f'),
    );
  }
  const { stderr } = await stack.ok('up --dry-run');
  t.regex(stderr, /Docker's volume \w{64} \(\/unlisted of db\)/);
  t.regex(stderr, /many starts without Compose's data of \/unlisted.*name: \w{64}/);
  await stack.ok(`up --import-volumes --import-image ${image} -p ${name} db`);
  t.is((await stack.ok('exec db cat /unlisted/f')).stdout, 'rows\n');
});
