/**
 * Answers queries for the aliases of Services. Who may use an alias depends on the pod that asks, which is identified
 * by its address: a name alone cannot tell, since every pod's search path also reaches into other namespaces.
 */
import { type Clock, sleep } from '../../runtime/process/clock.js';
import { SharedSlots } from '../../runtime/process/shared-slots.js';
import type { AliasItem } from '../../schemas/messages/alias-feeds.js';
import type { ObjectMeta } from '../../schemas/meta/object.js';
import { sharedNetworksOf } from '../../schemas/stacks/stack-labels.js';
import { answerOf, type Zone } from './answerer.js';
import type { ClusterRecords } from './cluster-records.js';
import { dnsLimits } from './dns-limits.js';
import type { FeedItems } from './feed-records.js';
import { recordTypes, responseCodes } from './message-format.js';
import type { DnsAnswer } from './records.js';
import { type DnsClient, isOwnPod, serviceSeenBy } from './stack-names.js';

type Client = Pick<ObjectMeta, 'namespace' | 'labels'>;

export interface AliasDependencies {
  readonly clock: Clock;
  readonly zone: Zone;
  readonly records: ClusterRecords;
  readonly aliases: FeedItems<readonly AliasItem[]>;
  readonly networks: FeedItems<readonly string[]>;
  /** Returns the pod of this node that has an address. */
  readonly podAt: (address: string) => Client | undefined;
}

interface Owner {
  readonly namespace: string;
  readonly service: string;
  readonly network?: string | undefined;
}

/** `namespace` is set if the client has appended the search domain of that namespace. */
interface Wanted {
  readonly alias: string;
  readonly namespace?: string;
}

export class AliasAnswerer {
  /** By alias. Built on the first query after a change. */
  #owners: ReadonlyMap<string, readonly Owner[]> | undefined;
  /** By the client's namespace. */
  readonly #held = new SharedSlots(dnsLimits.heldQueriesMax);

  constructor(private readonly deps: AliasDependencies) {
    deps.aliases.onChange(() => (this.#owners = undefined));
  }

  /** Whether any Service has an alias that the name may stand for. Cheap. */
  knows(name: string): boolean {
    return this.deps.aliases.items.size > 0 && this.#ownersOf(this.#wanted(name).alias).length > 0;
  }

  /** Whether a stack's pod looks up its own Service, for which it gets another answer than other clients. */
  isOwnName(name: string, clientAddress: string): boolean {
    const { alias, namespace = '' } = this.#wanted(name);
    const service = this.deps.records.service(namespace, alias);
    const client = service?.stackNames && this.deps.podAt(clientAddress);
    return client !== undefined && isOwnPod(service!, client);
  }

  /**
   * Returns undefined if the name is no alias for this client. Applications that start together look each other up
   * before the endpoints have reached this node, and many exit on NXDOMAIN or cache it. Such a query is therefore held
   * briefly, as is one from a pod that a restarted agent has not adopted yet.
   */
  async answer(name: string, type: number, clientAddress: string): Promise<DnsAnswer | undefined> {
    const { clock, podAt } = this.deps;
    const wanted = this.#wanted(name);
    // The search path comes first, so the bare name need not be held a second time.
    const release = wanted.namespace === undefined ? undefined : this.#held.tryTake(podAt(clientAddress)?.namespace);
    const deadlineMs = clock.monotonic() + (release ? dnsLimits.holdMs : 0);
    try {
      for (;;) {
        const client = podAt(clientAddress);
        const answer =
          client && this.#merge(this.#servicesFor(wanted, client), name, type, { ...client, address: clientAddress });
        const isFinal = client !== undefined && answer?.code !== responseCodes.nameError;
        if (isFinal || clock.monotonic() >= deadlineMs) return answer;
        await sleep(clock, dnsLimits.holdPollMs);
      }
    } finally {
      release?.();
    }
  }

  #wanted(name: string): Wanted {
    const suffix = `.svc.${this.deps.zone.domain}`;
    if (!name.endsWith(suffix)) return { alias: name };
    const labels = name.slice(0, -suffix.length).split('.');
    return { namespace: labels.pop()!, alias: labels.join('.') };
  }

  #ownersOf(alias: string): readonly Owner[] {
    this.#owners ??= Map.groupBy(
      [...this.deps.aliases.items].flatMap(([key, items]) => {
        const [namespace = '', service = ''] = key.split('/');
        return items.map(({ name, network }) => ({ name, namespace, service, network }));
      }),
      ({ name }) => name,
    );
    return this.#owners.get(alias) ?? [];
  }

  /** A Service's own name comes first, then the aliases in the client's namespace, then those of shared networks. */
  #servicesFor({ alias, namespace: searched }: Wanted, { namespace = '', labels }: Client): readonly Owner[] {
    const { records, networks } = this.deps;
    if ((searched !== undefined && searched !== namespace) || this.#isClusterName(alias)) return [];
    const owners = this.#ownersOf(alias);
    const local = owners.filter((owner) => owner.network === undefined && owner.namespace === namespace);
    if (records.service(namespace, alias)) return local.filter(({ service }) => service === alias);
    if (local.length > 0) return local;
    const joined = sharedNetworksOf(labels).filter((network) => networks.items.get(namespace)?.includes(network));
    return owners.filter(
      ({ network = '', ...owner }) =>
        joined.includes(network) && networks.items.get(owner.namespace)?.includes(network),
    );
  }

  /** Whether the rest of the search path resolves the name, as it does `kubernetes.default`. */
  #isClusterName(alias: string): boolean {
    const { records, zone } = this.deps;
    if (alias.endsWith(`.${zone.domain}`) || alias.endsWith('.svc')) return true;
    const found = alias.includes('.') && answerOf(records, zone, `${alias}.svc.${zone.domain}`, recordTypes.A);
    return found !== false && found?.code === responseCodes.noError;
  }

  #recordsFor(client: DnsClient, alias: string): ClusterRecords {
    const { records } = this.deps;
    return {
      service(namespace, name) {
        const service = records.service(namespace, name);
        return service && serviceSeenBy(client, alias, service);
      },
      hasNamespace: (name) => records.hasNamespace(name),
      withAddress: (address) => records.withAddress(address),
      serial: records.serial,
    };
  }

  /** Returns the records of all Services under the name that was asked for. */
  #merge(owners: readonly Owner[], name: string, type: number, client: DnsClient): DnsAnswer | undefined {
    const { zone } = this.deps;
    const records = this.#recordsFor(client, this.#wanted(name).alias);
    const fullNames = new Set(owners.map(({ service, namespace }) => `${service}.${namespace}.svc.${zone.domain}`));
    const all = [...fullNames].map((full) => {
      const answer = answerOf(records, zone, full, type)!;
      return { ...answer, answers: answer.answers.map((one) => (one.name === full ? { ...one, name } : one)) };
    });
    // A name with a CNAME can have no other records.
    const redirected = all.find(({ answers }) => answers[0]?.type === 'CNAME');
    if (redirected) return redirected;
    const answers = new Map(all.flatMap((one) => one.answers).map((record) => [JSON.stringify(record), record]));
    if (answers.size > 0) return { code: responseCodes.noError, answers: [...answers.values()] };
    return all.find(({ code }) => code === responseCodes.noError) ?? all[0];
  }
}
