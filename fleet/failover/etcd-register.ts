/** Stores the fleet view in a single etcd key, updated by compare-and-swap through etcd's JSON gateway. */
import { type Agent, request as httpRequest } from 'node:http';
import { request as httpsRequest } from 'node:https';
import type { FleetView } from './view.js';
import type { Clock } from '../../runtime/process/clock.js';
import type { ReadView, ViewRegister } from './view-register.js';

export interface EtcdOptions {
  /**
   * URLs such as `http://10.0.0.1:2379`. The local member comes first, and the others are tried while it does not
   * respond.
   */
  readonly servers: readonly string[];
  /** Pools connections and holds the TLS certificates. */
  readonly agent: Agent;
  /** The cluster name, which is part of the key. */
  readonly cluster: string;
  readonly clock: Clock;
}

interface KeyValue {
  readonly value: string;
  readonly mod_revision: string;
}

interface RangeResponse {
  readonly kvs?: readonly KeyValue[];
}

interface EtcdMember {
  readonly ID: string;
  /** Absent until the member has started. */
  readonly name?: string;
  readonly peerURLs?: readonly string[];
}

const isAt = (member: EtcdMember, url: string): boolean => member.peerURLs?.includes(url) === true;

const viewIn = (found: KeyValue | undefined): FleetView | undefined =>
  found && (JSON.parse(Buffer.from(found.value, 'base64').toString()) as FleetView);

/**
 * Requests sent while etcd has no leader are never answered, so a short timeout and a retry find the new leader sooner.
 * A slower write would be too late to renew an address anyway.
 */
const REQUEST_TIMEOUT_MS = 400;
const RESPONSE_BYTES_MAX = 1_048_576;

/** The server responded with an error. Another server would do no better. */
class EtcdResponseError extends Error {}

export class EtcdRegister implements ViewRegister {
  readonly #key: string;
  /**
   * The number of requests without a response. The local member is tried twice before each of the others, because
   * trying a dead machine costs another timeout.
   */
  #failures = 0;

  constructor(private readonly options: EtcdOptions) {
    this.#key = base64(`/troupe/${options.cluster}/view`);
  }

  async read(): Promise<ReadView> {
    const { kvs } = (await this.#request('/v3/kv/range', { key: this.#key })) as RangeResponse;
    return { view: viewIn(kvs?.[0]), version: kvs?.[0]?.mod_revision ?? '0' };
  }

  async swap(version: string, view: FleetView): Promise<boolean> {
    const { succeeded } = (await this.#request('/v3/kv/txn', {
      compare: [{ key: this.#key, target: 'MOD', result: 'EQUAL', mod_revision: version }],
      success: [{ request_put: { key: this.#key, value: base64(JSON.stringify(view)) } }],
    })) as { succeeded?: boolean };
    return succeeded === true;
  }

  /** Reads the view from the local member's disk, which works without a quorum. */
  async lastKnown(): Promise<FleetView | undefined> {
    const { kvs } = (await this.#request('/v3/kv/range', { key: this.#key, serializable: true })) as RangeResponse;
    return viewIn(kvs?.[0]);
  }

  /**
   * Makes the `voters` peer URLs the members of the etcd cluster. `newMember` can then start with an empty disk.
   * Idempotent; retry it if it throws.
   */
  async addMember(newMember: string, voters: readonly string[]): Promise<void> {
    const members = await this.#listMembers();
    // A member with a name at the new member's URL has run before, and its disk is gone.
    const gone = members.find(
      (voter) => !voters.some((url) => isAt(voter, url)) || (isAt(voter, newMember) && voter.name),
    );
    if (gone) {
      await this.#request('/v3/cluster/member/remove', { ID: gone.ID });
      return this.addMember(newMember, voters);
    }
    if (!members.some((voter) => isAt(voter, newMember)))
      await this.#request('/v3/cluster/member/add', { peerURLs: [newMember] });
  }

  /** Like `addMember` for a member that has lost its files, but removes no other. Idempotent; retry it if it throws. */
  async renewMember(peerUrl: string, voters: readonly string[]): Promise<void> {
    const stranger = (await this.#listMembers()).find((member) => !voters.some((url) => isAt(member, url)));
    if (stranger) throw new Error(`etcd has a member at ${stranger.peerURLs?.join()}, which this node does not know`);
    return this.addMember(peerUrl, voters);
  }

  /** Changes the peer URL of the named member. Idempotent; retry it if it throws. */
  async moveMember(name: string, peerUrl: string): Promise<void> {
    const members = await this.#listMembers();
    const member = members.find((voter) => voter.name === name);
    if (!member) throw new Error(`etcd has no member ${name}`);
    if (member.peerURLs?.includes(peerUrl) !== true)
      await this.#request('/v3/cluster/member/update', { ID: member.ID, peerURLs: [peerUrl] });
  }

  async #listMembers(): Promise<readonly EtcdMember[]> {
    const { members = [] } = (await this.#request('/v3/cluster/member/list', {})) as {
      members?: readonly EtcdMember[];
    };
    return members;
  }

  async #request(path: string, body: object): Promise<unknown> {
    const [own, ...others] = this.options.servers;
    const failures = this.#failures;
    const server = failures % 3 < 2 ? own : (others[Math.floor(failures / 3) % others.length] ?? own);
    try {
      return await this.#post(new URL(path, server), JSON.stringify(body));
    } catch (error) {
      if (!(error instanceof EtcdResponseError)) this.#failures++;
      throw error;
    }
  }

  #post(url: URL, body: string): Promise<unknown> {
    const { agent, clock } = this.options;
    return new Promise((resolve, reject) => {
      const send = url.protocol === 'https:' ? httpsRequest : httpRequest;
      const request = send(url, { method: 'POST', agent }, (response) => {
        let text = '';
        response.setEncoding('utf8');
        response.on('data', (piece: string) => {
          text += piece;
          if (text.length > RESPONSE_BYTES_MAX)
            request.destroy(new Error(`the response from etcd at ${url.host} is too large`));
        });
        response.on('end', () => {
          if (response.statusCode === 200) resolve(JSON.parse(text));
          else
            reject(
              new EtcdResponseError(`etcd at ${url.host} responded with ${response.statusCode}: ${text.slice(0, 200)}`),
            );
        });
      });
      const timer = clock.after(REQUEST_TIMEOUT_MS, () =>
        request.destroy(new Error(`request to etcd at ${url.host} timed out`)),
      );
      request.on('error', reject);
      request.on('close', () => {
        timer.cancel();
        // Covers a partial response. No effect after a complete one.
        reject(new Error(`etcd at ${url.host} closed the connection`));
      });
      request.end(body);
    });
  }
}

const base64 = (text: string): string => Buffer.from(text).toString('base64');
