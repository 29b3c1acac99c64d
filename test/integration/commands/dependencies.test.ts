/** Troupe on machines with other programs than Debian 12's. Scripts print what those programs print. */
import { spawnSync } from 'node:child_process';
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import test, { type ExecutionContext } from 'ava';
import { whyNoKernel } from '../../harness/service-model/kernel-node.js';

const why = process.getuid?.() === 0 ? whyNoKernel() : 'needs root';
const asRoot = (title: string, body: (t: ExecutionContext) => void): void =>
  why ? test.skip(`${title} (skipped: ${why})`, () => {}) : test(title, body);

const troupe = process.env['TROUPE_TEST_PROGRAM'] ?? fileURLToPath(new URL('../../../cli/main.js', import.meta.url));
/** Hides this machine's servers, and leaves only the directory $0 on the PATH. Nothing can be installed. */
const isolation = `
  ip link add eth0 type veth && ip address add 10.250.0.1/24 dev eth0 && ip link set eth0 up && ip link set veth0 up
  ln -s "$(command -v setpriv)" "$(command -v tar)" "$0"
  for directory in /usr/local/bin /usr/local/sbin /usr/sbin; do
    case $1 in $directory/*) ;; *) mount -t tmpfs tmpfs $directory ;; esac
  done
  PATH=$0 exec "$@"`;

/** `programs` maps each program to its output. Returns what Node printed. */
function runWith(t: ExecutionContext, programs: Record<string, string>, args: (own: string) => string[], mode = 0o755) {
  const own = mkdtempSync(path.join(tmpdir(), 'troupe-programs-'));
  t.teardown(() => rmSync(own, { recursive: true }));
  chmodSync(own, mode);
  for (const [name, output] of Object.entries({ useradd: '', ...programs }))
    writeFileSync(path.join(own, name), `#!/bin/sh\necho '${output}'\n`, { mode: 0o755 });
  const command = ['--mount', '--net', 'sh', '-ec', isolation, own, process.execPath, ...args(own)];
  const { stdout, stderr } = spawnSync('unshare', command, { encoding: 'utf8' });
  return stdout + stderr;
}

const init = (own: string): string[] => [
  troupe,
  ...'init --dry-run --runtime simulated --name m1 --address 10.250.0.1'.split(' '),
  '--fleet',
  path.join(own, 'etc/fleet.json'),
  '--data',
  `/var/lib/${path.basename(own)}`,
];
const nats = { 'nats-server': 'nats-server: v2.10.7' };
const valkey = { 'valkey-server': 'Valkey server v=8.0.2 sha=0', 'valkey-cli': '--tls', 'valkey-check-rdb': '' };
const ubuntu22 = {
  'apt-get': '',
  'apt-cache': 'redis-server:\n  Installed: (none)\n  Candidate: 5:6.0.16-1ubuntu1\n  Version table:',
};

asRoot('init refuses a Redis that is too old, whether it is installed or the candidate of apt', (t) => {
  const installed = runWith(t, { ...nats, 'redis-server': 'Redis server v=6.0.16 sha=0' }, init);
  t.regex(installed, /no changes were made:\n.*7\.0 or newer is required, but \S+ is version 6\.0\.16: install Valkey/);
  t.regex(runWith(t, { ...nats, ...ubuntu22 }, init), /no changes were made:\n.*offers only redis-server 6\.0\.16: /);
});

asRoot('init accepts Valkey, also beside an old Redis', (t) => {
  for (const others of [nats, { ...nats, 'redis-server': 'Redis server v=6.2.7' }]) {
    const output = runWith(t, { ...valkey, ...others }, init);
    t.regex(output, /No changes were made \(--dry-run\)/);
    t.notRegex(output, /packages/);
  }
});

asRoot("init plans Fedora's packages where there is dnf", (t) => {
  t.regex(runWith(t, { dnf: 'nats-server 2.10.9\n\nvalkey 8.0.0\n' }, init), /packages +valkey, nats-server\n/);
});

asRoot('init refuses a server without TLS, and one that its user could not run', (t) => {
  t.regex(runWith(t, { ...nats, ...valkey, 'valkey-cli': '--help' }, init), /does not support TLS: .*BUILD_TLS=yes/);
  t.regex(runWith(t, { ...nats, ...valkey }, init, 0o700), /only some users can run \S+nats-server/);
});

asRoot('an HAProxy that is too old or lacks Lua is not started, and the reason names the fix', (t) => {
  const script = 'console.log(JSON.stringify(await (await import(process.argv[1])).ensureHaproxy(false)))';
  const ensure = () => [
    '--input-type=module',
    '-e',
    script,
    import.meta.resolve('../../../server/node/ensure-haproxy.js'),
  ];
  const found = (haproxy: string) => runWith(t, { haproxy }, ensure);
  t.regex(found('HAProxy version 2.4.24-0ubuntu0.22.04.1\n+LUA'), /2\.6 or newer .* is version 2\.4\.24: install a/);
  t.regex(found('HAProxy version 3.0.5\nFeature list : -LUA'), /was built without Lua: install a/);
  t.regex(found('HAProxy version 2.10.1\nFeature list : +LUA'), /^\{"path":/);
});
