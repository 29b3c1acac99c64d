import { readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'ava';
import { engineExecutables } from '../../../../server/node/docker-engine.js';
import { missingPackages } from '../../../../fleet/install/machine-plan.js';
import { root } from '../../../harness/source-rules.js';

const pods = { isControl: false, hasVoter: false, runtime: 'docker' };
const having =
  (...programs: readonly string[]) =>
  (program: string) =>
    programs.includes(program);

test('a bare Debian gets with the engine all that Services need, and one with an engine of its own keeps that', (t) => {
  t.deepEqual(missingPackages(pods, having('apt-get')), [
    'docker.io',
    'iptables',
    'busybox-static',
    'iproute2',
    'nftables',
    'ipvsadm',
  ]);
  t.deepEqual(missingPackages(pods, having('apt-get', 'dockerd', 'iptables', 'busybox', 'ip', 'ipvsadm')), [
    'nftables',
  ]);
  t.deepEqual(missingPackages({ ...pods, runtime: 'simulated' }, having('apt-get')), []);
});

test('a machine that is no Debian needs neither busybox nor ipvsadm', (t) => {
  t.deepEqual(missingPackages(pods, having('dockerd', 'iptables', 'ip', 'nft')), []);
});

test('the installer for machines without a network looks for the same programs', (t) => {
  const [, pairs] = /^engine='(.*)'$/m.exec(readFileSync(path.join(root, 'deploy', 'offline.sh'), 'utf8'))!;
  t.deepEqual(Object.fromEntries(pairs!.split(' ').map((pair) => pair.split(':'))), engineExecutables);
});
