/**
 * `node-container.json` in the data directory marks a cluster whose node runs in a container. It is written before
 * anything is created in the engine, so that `troupe down` finds what an interrupted start has left.
 */
import { readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import type { DockerAddress } from '../../../node-agent/containers/docker-address.js';
import { writeFileAtomicSync } from '../../../runtime/process/atomic-file.js';

export interface ContainerRecord {
  readonly docker: DockerAddress;
  /** The value of `--edge-ports`. */
  readonly edgePorts: string;
  /** The data directory that owns the node's volume. If it is not recorded, no copy is detected. */
  readonly directory?: string;
}

export const containerRecordFile = 'node-container.json';

/** Undefined if the node runs on this machine. Throws if the file is damaged. */
export function readContainerRecord(dataDirectory: string): ContainerRecord | undefined {
  const file = path.join(dataDirectory, containerRecordFile);
  try {
    return JSON.parse(readFileSync(file, 'utf8')) as ContainerRecord;
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT' || code === 'ENOTDIR') return undefined;
    throw new Error(`failed to read ${file}: ${message}`);
  }
}

export function writeContainerRecord(dataDirectory: string, record: ContainerRecord): void {
  writeFileAtomicSync(path.join(dataDirectory, containerRecordFile), `${JSON.stringify(record)}\n`, 0o644);
}

export function removeContainerRecord(dataDirectory: string): void {
  rmSync(path.join(dataDirectory, containerRecordFile));
}

/** The name of the node's container and of its volume. */
export const nodeContainerName = (clusterId: string): string => `troupe-node-${clusterId}`;
