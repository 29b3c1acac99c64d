/**
 * Builds deploy/compose/Dockerfile, unchanged, on a machine without a network. The stand-in for its base image is a
 * minimal Debian from debootstrap with this Node.js and npm. apt and npm use mirrors on that machine's loopback address.
 */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { promisify, stripVTControlCharacters } from 'node:util';
import { findExecutable } from '../../../../runtime/programs/find-executable.js';
import type { Progress } from '../../../../server/process/progress.js';
import { type BareDebian, minimalDebian } from './bare-debian.js';
import { aptRepository, npmRepository } from './local-mirrors.js';

const run = promisify(execFile);
const checkout = path.resolve(import.meta.dirname, '../../../../..');
const PORT = '8080';
const MIRROR = `http://127.0.0.1:${PORT}`;

/** Leaves the image troupe:local on the machine's engine, and the checkout's files in /root/troupe. */
export async function buildDockerfile(machine: BareDebian, progress: Progress): Promise<void> {
  const dockerfile = readFileSync(path.join(checkout, 'deploy/compose/Dockerfile'), 'utf8');
  const names = [...dockerfile.matchAll(/--no-install-recommends ([\w .+-]+)/g)].flatMap(([, list]) =>
    list!.trim().split(' '),
  );
  const base = await minimalDebian(progress);
  const mirrors = await progress.step('Mirroring the Debian and npm packages of the build', () =>
    Promise.all([aptRepository(base, [...new Set(names)]), npmRepository(checkout, `${MIRROR}/npm/`)]),
  );
  await progress.step('Importing the base image', () =>
    importBase(machine, base, /^FROM (\S+)/m.exec(dockerfile)![1]!),
  );
  const copy =
    'mkdir "$0" && git ls-files -zco --exclude-standard | tar -c --null --ignore-failed-read -T - | tar -xC "$0"';
  await run('sh', ['-c', copy, machine.fileIn('root/troupe')], { cwd: checkout });
  const serving = [process.execPath, path.join(import.meta.dirname, 'serve-mirrors.js'), PORT, ...mirrors];
  const server = spawn('nsenter', ['--net', '-t', machine.pid, ...serving], { stdio: ['pipe', 'pipe', 'inherit'] });
  try {
    await Promise.race([once(server.stdout, 'data'), once(server, 'exit')]);
    const build = 'cd /root/troupe; docker build --network host -f deploy/compose/Dockerfile -t troupe:local .';
    await machine.types(build, (line) => {
      if (/^Step |: done in /.test(line)) progress.print(`  ${stripVTControlCharacters(line)}`);
    });
  } finally {
    server.stdin.end();
  }
}

/** Like Debian's official image, it has no package lists and starts no services. */
async function importBase(machine: BareDebian, root: string, name: string): Promise<void> {
  const excluded = [
    '--exclude=./var/cache/apt/*',
    '--exclude=./var/lib/apt/lists/*',
    '--exclude=./etc/apt/sources.list',
  ];
  await run('tar', ['-cf', machine.fileIn('root/base.tar'), ...excluded, '-C', root, '.']);
  await addNode(machine.fileIn('root/base.tar'));
  await machine.types(`
    cd "$(mktemp -d)"
    mkdir -p etc/apt etc/dpkg/dpkg.cfg.d usr/sbin
    echo 'deb [trusted=yes] ${MIRROR}/apt ./' > etc/apt/sources.list
    echo force-unsafe-io > etc/dpkg/dpkg.cfg.d/docker-apt-speedup
    printf '#!/bin/sh\\nexit 101\\n' > usr/sbin/policy-rc.d && chmod 755 usr/sbin/policy-rc.d
    mkdir -p usr/local/bin && ln -s ../lib/node_modules/npm/bin/npm-cli.js usr/local/bin/npm
    find . ! -type d | tar -rf /root/base.tar -T -
    docker import --change 'ENV npm_config_registry=${MIRROR}/npm/' /root/base.tar ${name}
    rm /root/base.tar`);
}

/** Appends Node.js, its libatomic and npm to an archive, where the official image has them. */
async function addNode(archive: string): Promise<void> {
  const append = (source: string, target: string) => {
    const name = path.basename(source);
    const rename = `--transform=s,^${name},./${target},`;
    return run('tar', ['-rhf', archive, rename, '-C', path.dirname(source), name]);
  };
  const { stdout: libraries } = await run('ldd', [process.execPath]);
  const libatomic = /\/\S{1,4096}\/libatomic\.so\.1/.exec(libraries)?.[0];
  await append(process.execPath, 'usr/local/bin/node');
  if (libatomic) await append(libatomic, 'usr/lib/libatomic.so.1');
  await append(path.resolve(realpathSync(findExecutable('npm')!), '../..'), 'usr/local/lib/node_modules/npm');
}
