/** Provides restic on a node: its executable, its privileges and its cache. */
import { readdir, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { AgentView } from '../../../node-agent/node/agent-features.js';
import type { RepositoryAccess } from '../../../schemas/messages/backup-jobs.js';
import { Progress } from '../../../server/process/progress.js';
import type { NodeContext } from '../../feature.js';
import { addressOf, CALLS } from '../container/messages.js';
import { ContainerRestic } from '../container/container-restic.js';
import { RelayedConnection } from '../container/relayed-connection.js';
import { fetchRestic, findRestic } from '../restic/find-restic.js';
import { Restic } from '../restic/restic.js';
import type { ResticOptions } from '../restic/run-restic.js';
import { type StartProcess, startChild } from '../restic/start-process.js';
import { type ResticOrigin, ResticSupply } from './restic-supply.js';
import { asAgentUser, startContained } from './start-contained.js';

/** The cache has only indexes and directory listings, encrypted. */
const CACHE_BYTES_MAX = 512e6;

export class NodeRestic {
  readonly startAsRoot: StartProcess;
  readonly #options: Pick<
    ResticOptions,
    'clock' | 'cacheDirectory' | 'start' | 'wrapper' | 'connect' | 'removeUnusedKeys'
  >;
  readonly #supply: ResticSupply;
  #isCacheUsed = false;

  constructor(
    node: NodeContext,
    private readonly agent: AgentView,
  ) {
    const [contained, root] = [node.machine?.startAsRoot, agent.volumes.builtIn?.directories.root];
    const userLink = node.machine?.userLink;
    this.startAsRoot = contained ? startContained(contained) : startChild;
    this.#supply = new ResticSupply(originOf(node), agent.clock);
    this.#options = {
      clock: agent.clock,
      cacheDirectory: root && join(root, '.restic-cache'),
      start: this.startAsRoot,
      wrapper: contained && asAgentUser(node.dataDirectory),
      connect: userLink && ((access) => RelayedConnection.open(access, userLink)),
      removeUnusedKeys: userLink && ((access) => userLink.link.call(CALLS.removeUnusedKeys, addressOf(access))),
    };
  }

  get isOutdated(): boolean {
    return this.#supply.isOutdated;
  }

  /** Throws one line without a restic, which for a job that `restores` must be a current one. */
  async open(access: RepositoryAccess, options: Partial<ResticOptions>, restores: boolean): Promise<Restic> {
    const executable = await this.#supply.provide(restores).catch(({ message }: Error) => {
      throw new Error(`on node ${this.agent.nodeName}, ${message}`);
    });
    this.#isCacheUsed = true;
    return new Restic(access, { ...this.#options, executable, ...options });
  }

  /** Deletes a cache that has outgrown its limit. No restic may be running. */
  async trimCache(): Promise<void> {
    const { cacheDirectory } = this.#options;
    if (!cacheDirectory || !this.#isCacheUsed) return;
    this.#isCacheUsed = false;
    let bytes = 0;
    for (const name of await readdir(cacheDirectory, { recursive: true }).catch(() => []))
      bytes += (await stat(join(cacheDirectory, name))).size;
    if (bytes > CACHE_BYTES_MAX) await rm(cacheDirectory, { recursive: true });
  }
}

function originOf({ machine, dataDirectory }: NodeContext): ResticOrigin {
  if (!machine?.userLink)
    return { find: findRestic, fetch: machine?.mayInstall ? () => fetchRestic(new Progress()) : undefined };
  const own = new ContainerRestic(machine.userLink, dataDirectory);
  return { find: () => own.find(), fetch: () => own.fetch() };
}
