/**
 * The CNI plug-in through which a CRI runtime connects a sandbox to Troupe's network. It is a shell script that runs the
 * commands which the agent has left for the pod, so no Node.js process starts, and the agent alone assigns addresses.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { writeFileAtomicSync } from '../../runtime/process/atomic-file.js';
import { findSystemExecutable } from '../../runtime/programs/find-executable.js';
import { textOf } from '../cgroups/cgroup-tree.js';
import { RuntimeError } from '../containers/container-runtime.js';
import type { Owner } from '../containers/identity.js';
import type { LinkCommands } from '../containers/pod-interfaces.js';
import { isCniConfig } from './cni-config.js';
import type { RuntimeFacts } from './runtime-facts.js';

/** Shared by all clusters of the machine, as the plug-in may be. Each file is named after a pod's UID. */
const PLANS_DIRECTORY = '/run/troupe/cni';
const CONFIG_FILE = '10-troupe.conflist';
const CONFIG = `${JSON.stringify({ cniVersion: '1.0.0', name: 'troupe', plugins: [{ type: 'troupe' }] })}\n`;
const HEAD = '#!/bin/sh\n# Written by Troupe.';
/** The shell's own process, which is in the machine's network namespace. */
export const PLUGIN_PID = '$$';

const program = (name: string): string => findSystemExecutable(name) ?? name;
const ipInside = (): string => `${program('nsenter')} --net="$CNI_NETNS" ${program('ip')}`;

const script = (add: string, del: string): string => `${HEAD}
set -e
case $CNI_COMMAND in
  ADD) ${add} ;;
  DEL) ${del} ;;
  VERSION) echo '{"cniVersion": "1.0.0", "supportedVersions": ["0.3.1", "0.4.0", "1.0.0"]}' ;;
esac
`;

const ADD = `
    uid=\${CNI_ARGS##*K8S_POD_UID=}
    uid=\${uid%%;*}
    case $uid in '' | *[!0-9A-Za-z-]*) uid=invalid ;; esac
    [ -f "${PLANS_DIRECTORY}/$uid" ] || { echo 'Troupe has assigned no address to this pod' >&2; exit 1; }
    . "${PLANS_DIRECTORY}/$uid"`;

/** DEL goes through the pod's namespace, because the host side's name may already belong to the address's next pod. */
const mainScript = (): string => script(ADD, `[ -z "$CNI_NETNS" ] || ${ipInside()} link del eth0 2> /dev/null || true`);

/** containerd also calls a plug-in of this name, which is otherwise a separate package. */
const loopbackScript = (): string =>
  script(`${ipInside()} link set lo up; echo '{"cniVersion": "0.3.1", "interfaces": [{"name": "lo"}]}'`, '');

function writeIfChanged(file: string, text: string, mode: number): void {
  if (!existsSync(file) || readFileSync(file, 'utf8') !== text) writeFileAtomicSync(file, text, mode);
}

/** Idempotent. Throws RuntimeError `invalid` if the runtime has another network, which this would displace. */
export function installCniPlugin({ binDirectory, configDirectory }: RuntimeFacts['cni']): void {
  for (const directory of [binDirectory, configDirectory]) mkdirSync(directory, { recursive: true, mode: 0o755 });
  const other = readdirSync(configDirectory).find((name) => isCniConfig(name) && name !== CONFIG_FILE);
  if (other !== undefined)
    throw new RuntimeError(
      'invalid',
      `the container runtime has another CNI network, ${join(configDirectory, other)}: use it with --network-plugin external, remove that file, or use --runtime containerd`,
    );
  writeIfChanged(join(binDirectory, 'troupe'), mainScript(), 0o755);
  if (!existsSync(join(binDirectory, 'loopback')))
    writeIfChanged(join(binDirectory, 'loopback'), loopbackScript(), 0o755);
  writeIfChanged(join(configDirectory, CONFIG_FILE), CONFIG, 0o644);
}

/** Idempotent. */
export function uninstallCniPlugin({ binDirectory, configDirectory }: RuntimeFacts['cni']): void {
  rmSync(join(configDirectory, CONFIG_FILE), { force: true });
  for (const file of ['troupe', 'loopback'].map((name) => join(binDirectory, name)))
    if (textOf(file)?.startsWith(HEAD)) rmSync(file);
}

const ownerLine = ({ clusterId, nodeName }: Owner): string => `# ${JSON.stringify([clusterId, nodeName])}\n`;

/** Leaves the plug-in a pod's commands. Returns a function that removes them. */
export function writePlan(owner: Owner, podUid: string, addresses: readonly string[], link: LinkCommands): () => void {
  if (!/^[\dA-Za-z-]+$/.test(podUid)) throw new RuntimeError('invalid', `invalid pod UID ${JSON.stringify(podUid)}`);
  const ips = addresses.map((ip) => ({ address: `${ip}/${ip.includes(':') ? 128 : 32}`, interface: 0 }));
  const batch = (ip: string, commands: readonly string[]) => [`${ip} -batch - << END`, ...commands, 'END'];
  const lines = [
    ...batch(ipInside(), link.podSide),
    `echo 1 > /proc/sys/net/ipv4/conf/${link.device}/rp_filter`,
    ...batch(program('ip'), link.machineSide),
    `printf '{"cniVersion": "1.0.0", "interfaces": [{"name": "eth0", "sandbox": "%s"}], "ips": ${JSON.stringify(ips)}}' "$CNI_NETNS"`,
  ];
  const file = join(PLANS_DIRECTORY, podUid);
  mkdirSync(PLANS_DIRECTORY, { recursive: true, mode: 0o755 });
  writeFileSync(file, `${ownerLine(owner)}${lines.join('\n')}\n`, { mode: 0o600 });
  return () => rmSync(file, { force: true });
}

/** Removes the plans of a killed agent, whose addresses this one does not know to be taken. */
export function removePlans(owner: Owner): void {
  for (const name of existsSync(PLANS_DIRECTORY) ? readdirSync(PLANS_DIRECTORY) : []) {
    const file = join(PLANS_DIRECTORY, name);
    if (textOf(file)?.startsWith(ownerLine(owner))) rmSync(file, { force: true });
  }
}
