/**
 * Assigns each node a `spec.podCIDR`, once. The range overlaps neither another node's range nor a network that any node
 * reports. In a dual-stack cluster the node also gets an IPv6 range that is paired with the first.
 */
import { hash } from 'node:crypto';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import {
  again,
  type Controller,
  type ControllerContext,
  done,
  type Outcome,
} from '../../../runtime/reconcile/controller.js';
import type { View, ViewSpec } from '../../../runtime/views/view.js';
import type { ServiceCidr } from '../../../schemas/kinds/networking/service-cidr.js';
import type { Node, ObjectKey } from '../../../schemas/meta/object.js';
import { PairedAddresses } from '../../../networking/services/paired-addresses.js';
import {
  freeRange,
  mustAvoidNetwork,
  NETWORKS_ANNOTATION,
  networksIn,
  overlappedRanges,
  type PodRanges,
  type Span,
  spanOf,
  defaultPodRanges,
} from '../../../schemas/addresses/pod-ranges.js';
import { DEFAULT_SERVICE_CIDR } from '../../../schemas/addresses/service-ranges.js';
import { assertReadable } from '../../../runtime/views/unreadable.js';

const REASON = 'CIDRNotAvailable';
/** Retry interval when no range is free. Another node may be deleted in the meantime. */
const FULL_MS = 30_000;

interface RangedNode {
  readonly uid: string;
  readonly hasRange: boolean;
  readonly wantsRange: boolean;
  readonly ranges: readonly Span[];
  /** The networks that the node reports for its machine. */
  readonly networks: readonly Span[];
}

const nodesView: ViewSpec<RangedNode> = {
  type: 'nodes',
  project: (object) => {
    const { metadata, spec } = object as Node;
    const networks = metadata.annotations?.[NETWORKS_ANNOTATION];
    const own = spec?.podCIDRs ?? [];
    return {
      uid: metadata.uid,
      wantsRange: networks !== undefined,
      ranges: own.flatMap((text) => spanOf(text) ?? []),
      hasRange: own.length > 0,
      networks: networksIn(networks),
    };
  },
};

/** The number of IP families in the default ServiceCIDR. */
const familiesView: ViewSpec<number> = {
  type: 'servicecidrs.networking.k8s.io',
  project: (object) =>
    object.metadata.name === DEFAULT_SERVICE_CIDR ? (object as ServiceCidr).spec.cidrs.length : undefined,
};

export class NodeIpamController implements Controller {
  readonly name = 'node-ipam-controller';
  readonly component = 'cidrAllocator';
  readonly concurrency = 1;
  #context!: ControllerContext;
  #nodes!: View<RangedNode>;
  #families!: View<number>;
  readonly #paired: PairedAddresses;
  /** Ranges are allocated round-robin, so that a released range is not reused at once. */
  #next: number;
  /** The indexes of all ranges in use, and of those released since no free one was last found. */
  readonly #used = new Set<number>();

  /** `seed` selects the first range, so that clusters that share a machine rarely collide. */
  constructor(
    seed: string,
    private readonly ranges: PodRanges = defaultPodRanges,
  ) {
    this.#paired = new PairedAddresses(seed);
    this.#next = ranges.isForAll ? 0 : Number.parseInt(hash('sha1', seed).slice(0, 8), 16);
  }

  async start(context: ControllerContext): Promise<void> {
    this.#context = context;
    this.#nodes = await context.views.of(nodesView);
    this.#families = await context.views.of(familiesView);
    context.watch(this.#nodes, (node, key) => {
      this.#markUsed(node);
      return this.#needsRange(node) ? [key] : [];
    });
    context.watch(this.#families, () => [...this.#nodes.all()].map(([key]) => key));
  }

  #needsRange({ hasRange, wantsRange }: RangedNode): boolean {
    return !hasRange && (wantsRange || this.ranges.isForAll);
  }

  async reconcile(name: ObjectKey, client: ResourceClient): Promise<Outcome> {
    await this.#nodes.fresh(); // The view must include the previous allocation.
    const node = this.#nodes.get(name);
    const families = this.#families.get(DEFAULT_SERVICE_CIDR);
    // A node's ranges are immutable, so wait until the IP families are known. The first gateway publishes them.
    if (!node || families === undefined || !this.#needsRange(node)) return done;
    assertReadable(this.#nodes);
    const about = { apiVersion: 'v1', kind: 'Node', metadata: { name, uid: node.uid } };
    const preferred = this.#findFree();
    const free = preferred ?? this.#findFreeDespiteOthers(node);
    if (!free) {
      this.#context.events.record(about, 'Normal', REASON, `Node ${name} status is now: ${REASON}`);
      return again(FULL_MS);
    }
    if (!preferred) {
      const message = `Pod range ${free.text} overlaps a network that another node reports in ${NETWORKS_ANNOTATION}, because no other range is free`;
      this.#context.events.record(about, 'Warning', 'CIDROverlapsNetwork', message);
    }
    this.#next = free.index + 1;
    const podCIDRs = [free.text, ...(families > 1 ? [this.#paired.ofRange(free.text)] : [])];
    await client.update<Node>('nodes', name, node.uid, (now) =>
      now.spec?.podCIDRs?.length ? undefined : { ...now, spec: { ...now.spec, podCIDR: free.text, podCIDRs } },
    );
    return done;
  }

  /** Scans all nodes only when the ranges seem exhausted, so that the cost of a join does not grow with the cluster. */
  #findFree(): ReturnType<typeof freeRange> {
    const free = freeRange(this.ranges, this.#used, this.#next);
    if (free) return free;
    this.#used.clear();
    for (const [, node] of this.#nodes.all()) this.#markUsed(node);
    return freeRange(this.ranges, this.#used, this.#next);
  }

  /** Avoids only the node's own networks, so that one node's report cannot keep all others from joining. */
  #findFreeDespiteOthers({ networks }: RangedNode): ReturnType<typeof freeRange> {
    const allocated = [...this.#nodes.all()].flatMap(([, { ranges }]) => ranges);
    const own = networks.filter((network) => mustAvoidNetwork(network, this.ranges));
    return freeRange(this.ranges, new Set(overlappedRanges(this.ranges, [...allocated, ...own])), this.#next);
  }

  #markUsed({ ranges, networks }: RangedNode): void {
    const avoided = networks.filter((network) => mustAvoidNetwork(network, this.ranges));
    for (const index of overlappedRanges(this.ranges, [...ranges, ...avoided])) this.#used.add(index);
  }
}
