/** Detects whether containers on this machine can be protected from the OOM killer. */
import { readdir, readFile } from 'node:fs/promises';

const CAP_SYS_RESOURCE = 1n << 24n;
const ENGINE_PROCESSES = new Set(['dockerd', 'containerd', 'podman']);

async function capabilitiesOf(pid: string): Promise<bigint | undefined> {
  const status = await readFile(`/proc/${pid}/status`, 'utf8');
  if (!ENGINE_PROCESSES.has(/^Name:\s*(\S+)/.exec(status)?.[1] ?? '')) return undefined;
  const capabilities = /^CapEff:\s*([0-9a-f]+)/m.exec(status)?.[1];
  return capabilities === undefined ? undefined : BigInt(`0x${capabilities}`);
}

/**
 * Returns the lowest usable oom_score_adj. It is 0 if the engine lacks CAP_SYS_RESOURCE (in nested environments), since
 * runc would then exit without an error message. If the engine's processes are not visible, the capability is assumed.
 */
export async function lowestOomScoreAdj(): Promise<number> {
  const pids = (await readdir('/proc').catch(() => [])).filter((name) => /^\d+$/.test(name));
  const found = await Promise.all(pids.map((pid) => capabilitiesOf(pid).catch(() => undefined)));
  return found.some((capabilities) => capabilities !== undefined && (capabilities & CAP_SYS_RESOURCE) === 0n)
    ? 0
    : -1000;
}
