/**
 * `distributed/layout.json` in the data directory marks a distributed cluster on one machine (`troupe up --hosts N`), and
 * lists its parts. A part is written here before anything is created for it, so that `troupe down` finds all of them.
 */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { writeFileAtomicSync } from '../../runtime/process/atomic-file.js';
import { ensureDirectory } from '../../runtime/process/make-directory.js';

export interface LayoutNode {
  readonly name: string;
  readonly site?: string | undefined;
  /** Its removal has begun, and the next start finishes it. */
  readonly isLeaving?: true;
}

export interface Layout {
  /** Where NATS and Redis run. It never changes, because Redis has its data there. */
  readonly servers: 'machine' | 'engine';
  readonly hosts: readonly string[];
  readonly nodes: readonly LayoutNode[];
  /** No name is used twice, because volumes may still refer to a removed node. */
  readonly nodesCreated: number;
  /** The value of `--edge-ports`. */
  readonly edgePorts: string;
  /** The data directory that owns the volumes in the engine. `writeLayout` sets it. */
  readonly directory?: string;
}

/** Each part has a subdirectory with its credentials and its log. */
export const distributedDirectory = 'distributed';

export const distributedPath = (dataDirectory: string, ...names: readonly string[]): string =>
  path.join(dataDirectory, distributedDirectory, ...names);

/** Undefined for any other kind of cluster. Throws if the file is damaged. */
export function readLayout(dataDirectory: string): Layout | undefined {
  const file = distributedPath(dataDirectory, 'layout.json');
  try {
    return JSON.parse(readFileSync(file, 'utf8')) as Layout;
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT' || code === 'ENOTDIR') return undefined;
    throw new Error(`failed to read ${file}: ${message}`);
  }
}

export function writeLayout(dataDirectory: string, layout: Layout): void {
  ensureDirectory(distributedPath(dataDirectory), 0o700);
  const owned: Layout = { ...layout, directory: path.resolve(dataDirectory) };
  writeFileAtomicSync(distributedPath(dataDirectory, 'layout.json'), `${JSON.stringify(owned)}\n`, 0o644);
}

export const stayingNodes = ({ nodes }: Layout): readonly LayoutNode[] => nodes.filter(({ isLeaving }) => !isLeaving);

/** Labels a node's containers and names its volume, as the cluster's ID does for a single node. */
export const nodeIdOf = (clusterId: string, node: string): string => `${clusterId}-${node.replace(/^node-/, '')}`;

export function withHostAdded(layout: Layout): Layout {
  let number = 1;
  while (layout.hosts.includes(`host-${number}`)) number++;
  return { ...layout, hosts: [...layout.hosts, `host-${number}`] };
}

export function withNodeAdded(layout: Layout, site?: string): Layout {
  const nodesCreated = layout.nodesCreated + 1;
  return { ...layout, nodes: [...layout.nodes, { name: `node-${nodesCreated}`, site }], nodesCreated };
}

/** Applies `--hosts` and `--nodes`. It removes no node, because that would delete the node's volumes. */
export function withCounts(layout: Layout, hosts: number | undefined, nodes: number | undefined): Layout {
  let next: Layout = { ...layout, hosts: layout.hosts.slice(0, hosts) };
  while (next.hosts.length < (hosts ?? 0)) next = withHostAdded(next);
  while (stayingNodes(next).length < (nodes ?? 0)) next = withNodeAdded(next);
  return next;
}
