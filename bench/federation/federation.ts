/** A hub and the process of its members, with what the benchmark does to them. */
import { randomBytes } from 'node:crypto';
import { rmSync } from 'node:fs';
import {
  type ClusterProfile,
  FEDERATION_NAMESPACE,
  isReachable,
  MULTICLUSTER_VERSION,
} from '../../schemas/federation/cluster-profile.js';
import { FEDERATED_LABEL } from '../../schemas/federation/federated-namespace.js';
import { type MemberTokenRecord, recordData, tokenSecretOf } from '../../schemas/federation/membership.js';
import { hashSecret } from '../../schemas/fleet/token-rules.js';
import { type Deployment, keyOf, type KubeObject, keyOfObject } from '../../schemas/meta/object.js';
import { Subprocess } from '../harness/subprocess.js';
import { newDataDirectory } from '../harness/troupe-server.js';
import { watchLines } from '../load/lasting-watch.js';
import { answerOf, patch, post } from '../load/request.js';
import { type Arrived, monotonicMs } from './arrivals.js';
import { Hub, until } from './hub.js';
import type { MembersCommand, MemberToken } from './members.js';
import { deploymentOf, labelsOfMember, memberName, type Mix, replicasOf, type Workload } from './mix.js';

const PROFILES = `/apis/${MULTICLUSTER_VERSION}/namespaces/${FEDERATION_NAMESPACE}/clusterprofiles`;
/** The number of concurrent joins and applies. */
const TOGETHER = 20;

export interface Usage {
  readonly atMs: number;
  readonly cpuMs: number;
  /** In both directions of the members' connections, with TLS. */
  readonly bytes: number;
  readonly commits: number;
}

const batchesOf = <T>(items: readonly T[]) => Map.groupBy(items, (_, i) => Math.floor(i / TOGETHER)).values();

export class Federation {
  readonly #members = Subprocess.start('federation/members');
  /** The store generation in which each reachable member has reported. */
  readonly #reported = new Map<string, number | undefined>();
  /** The last generation of each Deployment that has rolled out. */
  readonly #rolledOut = new Map<string, number | undefined>();
  #size = 0;

  private constructor(public hub: Hub) {}

  static async start(): Promise<Federation> {
    return new Federation(await Hub.start(newDataDirectory()));
  }

  /** Adds members until there are `size`, and waits until they are ready. */
  async grow(size: number): Promise<void> {
    const { connection, place, server } = this.hub;
    if (this.#size === 0) {
      await post(connection, '/api/v1/namespaces', { metadata: { name: FEDERATION_NAMESPACE } });
      await answerOf(connection, PROFILES); // The first request installs the CRDs.
      this.#watchProfiles();
    }
    for (const indexes of batchesOf(Array.from({ length: size - this.#size }, (_, i) => this.#size + i))) {
      const tokens = await Promise.all(indexes.map((index) => this.#createToken(index)));
      await this.#command({ kind: 'join', place, caPem: server.target.ca, tokens });
    }
    this.#size = size;
    await until('all members to be ready', () => this.#reported.size === size);
  }

  /** Creates the workloads, and waits until all have rolled out. Returns the number of Deployments in the members. */
  async deploy({ placements, workloads }: Mix): Promise<number> {
    const { connection } = this.hub;
    this.#watch<Deployment>('/apis/apps/v1/deployments', (deployment) => {
      if (isRolledOut(deployment)) this.#rolledOut.set(keyOfObject(deployment), deployment.metadata.generation);
    });
    for (const [name, spec] of placements) {
      await post(connection, '/api/v1/namespaces', { metadata: { name, labels: { [FEDERATED_LABEL]: 'true' } } });
      const placement = { apiVersion: 'troupe.dev/v1', kind: 'Placement', metadata: { name: 'default' }, spec };
      await post(connection, `/apis/troupe.dev/v1/namespaces/${name}/placements`, placement);
    }
    for (const some of batchesOf(workloads)) await Promise.all(some.map((one) => this.#apply(one, replicasOf(one), 0)));
    await until('all workloads to roll out', () => this.#rolledOut.size === workloads.length);
    return (await this.arrived(0)).count;
  }

  /** Returns the time from the apply until the last of `members` has it, and until the hub reports its rollout. */
  async change(workload: Workload, replicas: number, version: number, members: number) {
    const startMs = monotonicMs();
    const [{ metadata }, { lastMs, count }] = await Promise.all([
      this.#apply(workload, replicas, version),
      this.arrived(members),
    ]);
    const key = keyOf(workload.namespace, workload.name);
    await until(`${key} to roll out`, () => this.#rolledOut.get(key) === metadata.generation, 2);
    const rolledOutMs = monotonicMs() - startMs;
    const reached = count + (await this.arrived(0)).count;
    if (reached !== members) throw new Error(`a change of ${key} has reached ${reached} members instead of ${members}`);
    return { reachedMs: lastMs - startMs, rolledOutMs };
  }

  /** Returns the time from the start of the new process until all members have reported to it. */
  async restartHub(): Promise<number> {
    const [{ place, server }, [earlier]] = [this.hub, this.#reported.values()];
    await this.hub.stop();
    const startMs = monotonicMs();
    this.hub = await Hub.start(server.dataDirectory, place);
    this.#watchProfiles();
    const isBack = () => [...this.#reported.values()].filter((one) => one !== earlier).length === this.#size;
    await until('all members to reconnect', isBack, 50);
    return monotonicMs() - startMs;
  }

  /** Waits until at least `count` Deployments have changed in the members since the last call. */
  arrived(count: number): Promise<Arrived> {
    return this.#command({ kind: 'arrived', count });
  }

  async usage(): Promise<Usage> {
    const [commits, bytes] = [await this.hub.commits(), await this.#command<number>({ kind: 'bytes' })];
    return { atMs: monotonicMs(), cpuMs: this.hub.cpuMs, bytes, commits };
  }

  async stop(): Promise<void> {
    await Promise.all([this.#members.stop(), this.hub.stop()]);
    rmSync(this.hub.server.dataDirectory, { recursive: true, force: true });
  }

  #command<T>(command: MembersCommand): Promise<T> {
    return this.#members.ask(command);
  }

  /** Writes the Secret of `troupe federation token`. */
  async #createToken(index: number): Promise<MemberToken> {
    const [id, secret] = [randomBytes(6).toString('hex'), randomBytes(16).toString('hex')];
    const uses = { isControl: false, untilMs: Date.now() + 3_600_000, usesLeft: 1, usedBy: [] };
    const about = { hash: hashSecret(secret, {}), member: memberName(index), labels: labelsOfMember(index) };
    const data = recordData({ ...uses, ...about } satisfies MemberTokenRecord);
    const path = `/api/v1/namespaces/${FEDERATION_NAMESPACE}/secrets`;
    await post(this.hub.connection, path, { metadata: tokenSecretOf(id), data });
    return { id, secret };
  }

  #apply(workload: Workload, replicas: number, version: number): Promise<Deployment> {
    const path = `/apis/apps/v1/namespaces/${workload.namespace}/deployments/${workload.name}?fieldManager=bench`;
    return patch(this.hub.applying, path, deploymentOf(workload, replicas, version)) as Promise<Deployment>;
  }

  #watchProfiles(): void {
    this.#watch<ClusterProfile>(PROFILES, (profile) => {
      if (isReachable(profile)) this.#reported.set(profile.metadata.name, profile.status!.storeGeneration);
      else this.#reported.delete(profile.metadata.name);
    });
  }

  #watch<T extends KubeObject>(path: string, listener: (object: T) => void): void {
    watchLines(this.hub.connection, path, (line) => {
      const { type, object } = JSON.parse(line.toString()) as { type: string; object: T };
      if (type === 'ADDED' || type === 'MODIFIED') listener(object);
    });
  }
}

/** The condition of `kubectl rollout status`. */
const isRolledOut = ({ metadata, spec, status }: Deployment): boolean =>
  status?.observedGeneration === metadata.generation &&
  [status?.replicas, status?.updatedReplicas, status?.availableReplicas].every((count) => count === spec?.replicas);
