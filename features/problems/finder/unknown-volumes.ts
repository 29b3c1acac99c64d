/** Asks nodes for their volume directories, and reports those that the control plane does not know. */
import type { Bus } from '../../../bus/bus.js';
import type { Clock } from '../../../runtime/process/clock.js';
import { type IsKnown, knownVolumes } from '../../../runtime/services/known-volumes.js';
import { NodeQuerier } from '../../../runtime/services/node-querier.js';
import type { CacheEntry } from '../../../runtime/views/resource-cache.js';
import type { VolumeDirectory } from '../../../schemas/messages/node-link.js';
import { SITE_LABEL } from '../../../schemas/sites/site.js';
import { shellWord } from '../../../schemas/text/shell-word.js';
import { conditionWith, type Finding, MINUTE, SECOND } from './finding.js';
import type { ProblemScope } from './problem-scope.js';

/** After a restore, and when a node is new or returns, it is asked at once. Little else can make a volume unknown. */
const CLEAN_MS = 60 * MINUTE;
const RECHECK_MS = 30 * SECOND;
/** The traffic of sites is budgeted. */
const SITE_FACTOR = 20;
/** A search waits this long. Later answers serve the next one. */
const WAIT_MS = 2 * SECOND;
const TIMEOUT_MS = 20 * SECOND;
const VOLUMES_PER_NODE_MAX = 100;

interface Answer {
  /** The node's UID, since when it is ready, and the store generation. */
  readonly version: string;
  readonly askedMs: number;
  readonly sinceMs: number;
  isComplete: boolean;
  unknown: readonly VolumeDirectory[];
}

const isDirectory = (item: VolumeDirectory | null): boolean =>
  [item?.namespace, item?.claim, item?.volume].every((name) => typeof name === 'string' && name.length <= 253);

const readyTimes = new WeakMap<CacheEntry, string>();

function readySinceOf(node: CacheEntry): string {
  if (!readyTimes.has(node))
    readyTimes.set(node, conditionWith(node.object, 'Ready', 'True')?.lastTransitionTime ?? '');
  return readyTimes.get(node)!;
}

export class UnknownVolumes {
  #answers = new Map<string, Answer>();

  constructor(
    private readonly bus: Pick<Bus, 'openStream'>,
    private readonly clock: Clock,
  ) {}

  /** `nodes` are all ready nodes. Only users who may list all claims get findings. */
  async find(scope: ProblemScope, nodes: readonly CacheEntry[]): Promise<(readonly [CacheEntry, Finding])[]> {
    if (nodes.length === 0 || !(await scope.includes('persistentvolumeclaims', undefined))) return [];
    const [volumes, claims] = [await scope.load('persistentvolumes'), await scope.load('persistentvolumeclaims')];
    if (!volumes || !claims) return [];
    const due = this.#renew(nodes, volumes.storeGeneration);
    // Compared before and after the query, because a claim may be deleted or created meanwhile.
    if (due.size > 0) await this.#waitBriefly(this.#query(due, knownVolumes(volumes.list(), claims.list())));
    const isKnown = knownVolumes(volumes.list(), claims.list());
    return nodes.flatMap((node) => {
      const answer = this.#answers.get(node.name);
      if (answer) answer.unknown = answer.unknown.filter(({ volume }) => !isKnown(volume, node.name));
      return answer?.unknown.length ? [[node, findingOf(answer)] as const] : [];
    });
  }

  /** Forgets other nodes, and returns the answers to fill in. */
  #renew(nodes: readonly CacheEntry[], storeGeneration: number): Map<string, Answer> {
    const [before, due, askedMs] = [this.#answers, new Map<string, Answer>(), this.clock.monotonic()];
    this.#answers = new Map();
    for (const node of nodes) {
      const { name, uid, labels } = node;
      const [old, version] = [before.get(name), `${uid} ${readySinceOf(node)} ${storeGeneration}`];
      const unknown = old?.unknown ?? [];
      const freshMs =
        (old?.isComplete && unknown.length === 0 ? CLEAN_MS : RECHECK_MS) * (labels?.[SITE_LABEL] ? SITE_FACTOR : 1);
      const sinceMs = old && unknown.length > 0 ? old.sinceMs : this.clock.now();
      if (old?.version !== version || askedMs - old.askedMs > freshMs)
        due.set(name, { version, askedMs, sinceMs, unknown, isComplete: false });
      this.#answers.set(name, due.get(name) ?? old!);
    }
    return due;
  }

  async #query(due: ReadonlyMap<string, Answer>, isKnown: IsKnown): Promise<void> {
    const found = new Map<string, readonly VolumeDirectory[]>();
    const receive = (node: string, items: readonly VolumeDirectory[]): void => {
      const unknown = items
        .filter((item) => isDirectory(item) && !isKnown(item.volume, node))
        .map(({ namespace, claim, volume }) => ({ namespace, claim, volume }));
      found.set(node, [...(found.get(node) ?? []), ...unknown].slice(0, VOLUMES_PER_NODE_MAX));
      due.get(node)!.unknown = found.get(node)!;
    };
    const query = { name: 'volume-directories', request: () => ({}), receive };
    const failures = await new NodeQuerier(this.bus, this.clock).queryAll([...due.keys()], query, TIMEOUT_MS);
    const failed = new Set(failures.flatMap(({ node, reason }) => (reason === 'Unsupported' ? [] : node)));
    for (const [node, answer] of due) {
      answer.isComplete = !failed.has(node);
      if (answer.isComplete && !found.has(node)) answer.unknown = [];
    }
  }

  async #waitBriefly(work: Promise<void>): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    const timer = this.clock.after(WAIT_MS, resolve);
    await Promise.race([work, promise]);
    timer.cancel();
  }
}

function findingOf({ unknown, sinceMs }: Answer): Finding {
  const claims = unknown.map(({ namespace, claim }) => `${namespace}/${claim}`);
  return {
    reason: 'UnknownVolumes',
    sinceMs,
    cause: `The node has volumes that the control plane does not know, as after a restore. Their claims were ${claims.join(', ')}.`,
    advice: 'Give each its claim again, or erase it with troupe volume purge. troupe volume list --deleted lists them.',
    command: `troupe volume undelete ${shellWord(claims[0]!)} --volume ${shellWord(unknown[0]!.volume)}`,
  };
}
