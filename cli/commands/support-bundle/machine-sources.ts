/** What a bundle reads from this machine: versions, firewall rules, routes and the journal. Nothing is changed. */
import { readFile } from 'node:fs/promises';
import os from 'node:os';
import { troupeVersion } from '../../../server/process/version.js';
import { collectOutput } from './collect-output.js';
import type { Source } from './source.js';

const VERSIONS = [
  'nft --version',
  'iptables --version',
  'ip -V',
  'haproxy -v',
  'redis-server --version',
  'valkey-server --version',
  'nats-server --version',
  'etcd --version',
  'systemctl --version',
];

/** `wg` is not among them, because some of its output includes keys. */
const COMMANDS: Readonly<Record<string, string>> = {
  'network/nftables.txt': 'nft --handle list ruleset',
  'network/iptables.txt': 'iptables-save -c',
  'network/ip6tables.txt': 'ip6tables-save -c',
  'network/iptables-legacy.txt': 'iptables-legacy-save -c',
  'network/ufw.txt': 'ufw status verbose',
  'network/firewalld.txt': 'firewall-cmd --list-all-zones',
  'network/addresses.txt': 'ip -details address',
  'network/routes.txt': 'ip route show table all',
  'network/routing-rules.txt': 'ip rule',
  'network/listeners.txt': 'ss -lntup',
  'machine/disks.txt': 'df -Pkl',
  'machine/selinux.txt': 'getenforce',
};

const FILES: Readonly<Record<string, string>> = {
  'machine/meminfo.txt': '/proc/meminfo',
  'machine/cgroups.txt': '/proc/cgroups',
  'machine/cgroup-controllers.txt': '/sys/fs/cgroup/cgroup.controllers',
  'network/resolv.conf.txt': '/etc/resolv.conf',
  'network/ip-forward.txt': '/proc/sys/net/ipv4/ip_forward',
  'network/ipvs.txt': '/proc/net/ip_vs',
};

const JOURNAL_LINES = 5_000;

const versionsSource: Source = {
  name: 'versions.json',
  async collect() {
    const system = { platform: process.platform, architecture: process.arch, kernel: os.release() };
    const machine = { cpus: os.availableParallelism(), memoryBytes: os.totalmem(), load: os.loadavg() };
    const release = await readFile('/etc/os-release', 'utf8').catch(() => '');
    const [, distribution] = /^PRETTY_NAME="?([^"\n]*)/m.exec(release) ?? [];
    return {
      kind: 'json',
      value: { troupe: troupeVersion, node: process.version, distribution, ...system, ...machine },
    };
  },
};

const commandSource = (name: string, command: string, kind: 'output' | 'log' = 'output'): Source => ({
  name,
  collect: async (collection) => ({ kind, text: await collectOutput(command.split(' '), collection) }),
});

const fileSource = (name: string, file: string): Source => ({
  name,
  collect: async ({ signal }) => ({ kind: 'output', text: await readFile(file, { encoding: 'utf8', signal }) }),
});

/** A node in a container has its own network namespace, with its own rules and routes. */
export const nodeContainerSources = (container: string, dockerHost: string): Source[] =>
  Object.entries(COMMANDS)
    .filter(([, command]) => /^(nft|ip) /.test(command))
    .map(([name, command]) => ({
      name: `node-container/${name}`,
      async collect(collection) {
        const words = ['docker', '--host', dockerHost, 'exec', container, ...command.split(' ')];
        return { kind: 'output', text: await collectOutput(words, collection) };
      },
    }));

/** `units` are the systemd units whose journal is collected. */
export function machineSources(units: readonly string[]): Source[] {
  if (process.platform !== 'linux') return [versionsSource];
  const journal = (unit: string) => `journalctl --no-pager --output short-iso --lines ${JOURNAL_LINES} --unit ${unit}`;
  return [
    versionsSource,
    ...VERSIONS.map((command) => commandSource(`versions/${command.split(' ')[0]}.txt`, command)),
    ...Object.entries(COMMANDS).map(([name, command]) => commandSource(name, command)),
    ...Object.entries(FILES).map(([name, file]) => fileSource(name, file)),
    ...units.map((unit) => commandSource(`logs/journal-${unit}.log`, journal(unit), 'log')),
  ];
}
