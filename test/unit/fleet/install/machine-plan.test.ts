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

test('a bare Debian needs Docker and the Service networking packages, and an existing Docker is kept', (t) => {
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

test('a non-Debian machine needs neither busybox nor ipvsadm', (t) => {
  t.deepEqual(missingPackages(pods, having('dockerd', 'iptables', 'ip', 'nft')), []);
});

test('the offline installer checks for the same executables', (t) => {
  const [, pairs] = /^engine='(.*)'$/m.exec(readFileSync(path.join(root, 'deploy', 'offline.sh'), 'utf8'))!;
  t.deepEqual(Object.fromEntries(pairs!.split(' ').map((pair) => pair.split(':'))), engineExecutables);
});
