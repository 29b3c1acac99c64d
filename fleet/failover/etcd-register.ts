/** The view in etcd, as one key that is compared and swapped. It speaks etcd's JSON, which every server of it answers. */
import { type Agent, request as httpRequest } from 'node:http';
import { request as httpsRequest } from 'node:https';
import type { FleetView } from './view.js';
import type { Clock } from '../../runtime/process/clock.js';
import type { ReadView, ViewRegister } from './view-register.js';

export interface EtcdOptions {
  /** `http://10.0.0.1:2379`, this machine's own first: the next ones are asked while it doesn't answer. */
  readonly servers: readonly string[];
  /** Keeps connections, and has the certificates. */
  readonly agent: Agent;
  /** Keeps clusters apart. */
  readonly cluster: string;
  readonly clock: Clock;
}

interface KeyValue {
  readonly value: string;
  readonly mod_revision: string;
}

interface Found {
  readonly kvs?: readonly KeyValue[];
}

interface Voter {
  readonly ID: string;
  /** Absent until it has begun. */
  readonly name?: string;
  readonly peerURLs?: readonly string[];
}

const viewIn = (found: KeyValue | undefined): FleetView | undefined =>
  found && (JSON.parse(Buffer.from(found.value, 'base64').toString()) as FleetView);

/** While its leader is gone no server answers, and what was asked then is answered never: whoever asks soon again hears soon of the next one. A vote that takes longer renews no address. */
const ANSWER_MAX_MS = 400;
const ANSWER_BYTES_MAX = 1_048_576;

/** The server answers, but can do nothing: the others know no better. */
class RefusedError extends Error {}

export class EtcdRegister implements ViewRegister {
  readonly #key: string;
  /** How often a server did not answer. The own one is asked twice before each of the others, since a dead machine's costs as long again. */
  #failures = 0;

  constructor(private readonly options: EtcdOptions) {
    this.#key = base64(`/troupe/${options.cluster}/view`);
  }

  async read(): Promise<ReadView> {
    const { kvs } = (await this.#ask('/v3/kv/range', { key: this.#key })) as Found;
    return { view: viewIn(kvs?.[0]), version: kvs?.[0]?.mod_revision ?? '0' };
  }

  async swap(version: string, view: FleetView): Promise<boolean> {
    const { succeeded } = (await this.#ask('/v3/kv/txn', {
      compare: [{ key: this.#key, target: 'MOD', result: 'EQUAL', mod_revision: version }],
      success: [{ request_put: { key: this.#key, value: base64(JSON.stringify(view)) } }],
    })) as { succeeded?: boolean };
    return succeeded === true;
  }

  /** The view as this machine's own voter has it on its disk: also where most of the others are gone. */
  async lastKnown(): Promise<FleetView | undefined> {
    const { kvs } = (await this.#ask('/v3/kv/range', { key: this.#key, serializable: true })) as Found;
    return viewIn(kvs?.[0]);
  }

  /** Those that listen there are the voters from now on. `beginner` starts with an empty disk after this. Repeatable, and to be repeated where it throws. */
  async letIn(beginner: string, voters: readonly string[]): Promise<void> {
    const { members = [] } = (await this.#ask('/v3/cluster/member/list', {})) as { members?: readonly Voter[] };
    const isAt = (voter: Voter, url: string) => voter.peerURLs?.includes(url) === true;
    // One with a name has lived already: its disk is gone.
    const gone = members.find((one) => !voters.some((url) => isAt(one, url)) || (isAt(one, beginner) && one.name));
    if (gone) {
      await this.#ask('/v3/cluster/member/remove', { ID: gone.ID });
      return this.letIn(beginner, voters);
    }
    if (!members.some((one) => isAt(one, beginner)))
      await this.#ask('/v3/cluster/member/add', { peerURLs: [beginner] });
  }

  /** Changes the peer URL of the member with that name. Can be repeated, and should be if it throws. */
  async moveMember(name: string, peerUrl: string): Promise<void> {
    const { members = [] } = (await this.#ask('/v3/cluster/member/list', {})) as { members?: readonly Voter[] };
    const member = members.find((one) => one.name === name);
    if (!member) throw new Error(`etcd has no member ${name}`);
    if (member.peerURLs?.includes(peerUrl) !== true)
      await this.#ask('/v3/cluster/member/update', { ID: member.ID, peerURLs: [peerUrl] });
  }

  async #ask(path: string, body: object): Promise<unknown> {
    const [own, ...others] = this.options.servers;
    const failures = this.#failures;
    const server = failures % 3 < 2 ? own : (others[Math.floor(failures / 3) % others.length] ?? own);
    try {
      return await this.#post(new URL(path, server), JSON.stringify(body));
    } catch (error) {
      if (!(error instanceof RefusedError)) this.#failures++;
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
          if (text.length > ANSWER_BYTES_MAX) request.destroy(new Error(`${url.host} answers without end`));
        });
        response.on('end', () => {
          if (response.statusCode === 200) resolve(JSON.parse(text));
          else reject(new RefusedError(`${url.host} answers ${response.statusCode}: ${text.slice(0, 200)}`));
        });
      });
      const timer = clock.after(ANSWER_MAX_MS, () => request.destroy(new Error(`${url.host} does not answer`)));
      request.on('error', reject);
      request.on('close', () => {
        timer.cancel();
        reject(new Error(`${url.host} went away`)); // Also in the middle of its answer. It means nothing once that is whole.
      });
      request.end(body);
    });
  }
}

const base64 = (text: string): string => Buffer.from(text).toString('base64');
