/** What removing a cluster's pods needs from their container runtime. Only that runtime's driver is loaded. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { hasUsedDocker } from '../../migrations/readers/server/lifecycle/has-used-docker.js';
import type { ContainerRuntime } from '../../node-agent/containers/container-runtime.js';
import type { RootWork } from '../../node-agent/root-work/root-tasks.js';
import { readPersistedMachine } from '../node/persisted-machine.js';
import { containerdDirectory } from '../node/runtimes/runtime-directories.js';

export interface RuntimeCleanup {
  /** The runtime's name in a sentence. */
  readonly title: string;
  /** Log collectors on this machine expect its containers' logs in /var/log. */
  readonly usesSystemLogs: boolean;
  /** Returns why the runtime does not answer, or undefined if it does. Call it first. */
  reach(): Promise<string | undefined>;
  readonly asRoot: RootWork;
  /** Returns the cluster's nodes that have containers in the runtime. */
  nodeNames(): Promise<readonly string[]>;
  openDriver(nodeName: string): ContainerRuntime;
  /** Kills and removes everything of the cluster, and returns the counts by kind. Idempotent. Throws RuntimeError. */
  removeAll(warn: (line: string) => void): Promise<Readonly<Record<string, number>>>;
  close(): void;
}

/** Returns undefined if the cluster has never run real containers. */
export async function openRuntimeCleanup(
  dataDirectory: string,
  clusterId: string,
): Promise<RuntimeCleanup | undefined> {
  const persisted = readPersistedMachine(dataDirectory);
  const has = (name: string) => existsSync(path.join(dataDirectory, name));
  // A first start that fails records nothing, but may have started containerd.
  const cri = persisted?.cri ?? (!persisted?.docker && has(containerdDirectory) ? 'containerd' : undefined);
  if (cri) return (await import('./cri-cleanup.js')).criCleanup(cri, dataDirectory, clusterId);
  if (persisted && !hasUsedDocker(persisted, dataDirectory)) return undefined;
  return (await import('./docker-cleanup.js')).dockerCleanup(persisted?.docker, clusterId);
}
