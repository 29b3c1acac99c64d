/**
 * A model of Helm that makes the same writes as the real one. It survives the process that started it, can be killed
 * or paused between requests, and a request can stay in flight after it was authenticated.
 */
import { gunzipSync, gzipSync } from 'node:zlib';
import { DelegatedTokens } from '../../../gateway/access/delegated-tokens.js';
import { sleep } from '../../../runtime/process/clock.js';
import { type ApiCall, HelmError, type HelmSession } from '../../../features/helm/helm-runner.js';
import { HELM_ATTEMPT } from '../../../schemas/helm/helm-attempt.js';
import type { KubeObject, Secret } from '../../../schemas/meta/object.js';
import { requestOf } from '../../../simulator/cluster/request-of.js';
import type { Cluster } from '../cluster.js';
import { responseObject } from '../../../simulator/cluster/response-object.js';
import type { SeededRandom } from '../../../simulator/world/seeded-random.js';
import type { SimProcess } from '../../../simulator/world/sim-process.js';
import type { Delegation } from '../../../gateway/access/delegation.js';

interface ReleaseRecord {
  readonly version: number;
  readonly value: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly info: { readonly status: string; readonly description: string };
}

/** A value with which the release's second object is rejected. */
export const BAD_VALUE = 'bad';
export const OBJECTS = ['first', 'second'];
const PATH = '/api/v1/namespaces/default';

const interrupted = (why: string) => new HelmError('Interrupted', why);

export function recordOf(secret: KubeObject): ReleaseRecord {
  const packed = Buffer.from(Buffer.from((secret as Secret).data!['release']!, 'base64').toString(), 'base64');
  return JSON.parse(gunzipSync(packed).toString());
}

export class SimHelm {
  isFaulty = true;
  readonly #life: SimProcess;
  readonly #random: SeededRandom;
  #attempts = 0;
  /** The latest attempt that has had a write committed. */
  #writer = 0;

  constructor(
    private readonly cluster: Cluster,
    private readonly count: (fault: string) => void,
  ) {
    this.#life = cluster.world.life('helm');
    this.#random = cluster.world.random('helm');
  }

  /** Calls that return to a dead control plane never settle there, but Helm itself continues. */
  open(delegation: Delegation, parent: SimProcess): HelmSession {
    const attempt = ++this.#attempts;
    const request = (call: ApiCall) => this.#send(attempt, delegation, call);
    const deploy = (verb: string, value: string, revision: number) =>
      parent.whileAlive(this.#run(request, verb, () => ({ value, labels: { [HELM_ATTEMPT]: String(revision) } }), ''));
    return {
      keptObjects: [],
      request: (call) => parent.whileAlive(request(call)),
      loadChart: async ({ spec }) => ({
        digest: 'sha256:0',
        definitions: [],
        isSchemaSkipped: false,
        deploy: (verb, revision) => deploy(verb, String(spec.values?.['value']), revision),
      }),
      rollback: (_, revision) =>
        parent.whileAlive(
          this.#run(
            request,
            'rollback',
            (all) => all.find(({ version }) => version === revision)!,
            `Rollback to ${revision}`,
          ),
        ),
      uninstall: async () => this.cluster.world.broken('no repair uninstalls', `attempt ${attempt}`),
      close: async () => {},
    };
  }

  async #run(
    request: HelmSession['request'],
    verb: string,
    choose: (all: ReleaseRecord[]) => Pick<ReleaseRecord, 'value' | 'labels'>,
    description: string,
  ): Promise<void> {
    const send = async (call: ApiCall): Promise<KubeObject> => {
      if (this.#hits('Helm killed', 0.04)) throw interrupted('killed');
      if (this.#hits('Helm paused', 0.05)) await this.#pause();
      const { code, body } = await request(call);
      if (code >= 300) throw interrupted(`status ${code}`);
      return body;
    };
    const store = (method: 'POST' | 'PUT', record: ReleaseRecord, status: string) => {
      const name = `sh.helm.release.v1.app.v${record.version}`;
      const labels = { ...record.labels, owner: 'helm', name: 'app', version: String(record.version), status };
      const stringData = {
        release: gzipSync(JSON.stringify({ ...record, info: { ...record.info, status } })).toString('base64'),
      };
      const path = `${PATH}/secrets${method === 'PUT' ? `/${name}` : ''}`;
      return send({ method, path, body: { metadata: { name, labels }, stringData } });
    };
    const list = await send({ method: 'GET', path: `${PATH}/secrets?labelSelector=owner=helm` });
    const all = (list as unknown as { items: KubeObject[] }).items.map(recordOf).sort((a, b) => b.version - a.version);
    if (verb !== 'rollback' && all[0]?.info.status.startsWith('pending'))
      throw new HelmError('UpgradeFailed', 'another operation is in progress');
    const { value, labels } = choose(all);
    const record = { value, labels, version: (all[0]?.version ?? 0) + 1, info: { status: '', description } };
    await store('POST', record, `pending-${verb}`);
    for (const name of OBJECTS) {
      if (value === BAD_VALUE && name === OBJECTS[1]) {
        await store('PUT', record, 'failed');
        throw new HelmError('UpgradeFailed', 'invalid object');
      }
      // A new annotation makes every apply a commit.
      const metadata = { name, annotations: { revision: String(record.version) } };
      const body = { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { value } };
      const path = `${PATH}/configmaps/${name}?fieldManager=helm&force=true`;
      await send({ method: 'PATCH', path, body, contentType: 'application/apply-patch+yaml' });
    }
    for (const old of all) if (old.info.status === 'deployed') await store('PUT', old, 'superseded');
    await store('PUT', record, 'deployed');
  }

  async #send(attempt: number, delegation: Delegation, call: ApiCall): ReturnType<HelmSession['request']> {
    const { cluster } = this;
    const { method, path, body, contentType = 'application/json' } = call;
    await sleep(this.#life.clock, this.#random.between(1, 60));
    const wasSuperseded = this.#writer > attempt;
    const user = await this.#onServer(({ controlPlane }) =>
      new DelegatedTokens({ readDelegation: () => delegation }, controlPlane!.clients.clientFor('gateway')).verify(''),
    );
    if (wasSuperseded) this.count('request of an orphan');
    if (user && wasSuperseded) cluster.world.broken("a superseded Helm's token is invalid", `attempt ${attempt}`);
    if (!user) return { code: 401, body: {} as KubeObject };
    const isKilled = method !== 'GET' && this.#hits('Helm killed', 0.04);
    const answered = (async () => {
      if (method !== 'GET' && this.#hits('write delayed', isKilled ? 0.8 : 0.08)) await this.#pause();
      const isLate = method !== 'GET' && this.#writer > attempt;
      if (isLate) this.count('late write');
      const response = await this.#onServer(({ gateway }) =>
        gateway!.server.handle({ ...requestOf(method, path, body, contentType), identity: user }),
      );
      cluster.world.trace.add(`helm ${attempt} ${method} ${path} → ${response.status}`);
      if (method !== 'GET' && response.status < 300) {
        if (isLate)
          cluster.world.broken('two Helms never write at once', `attempt ${attempt} after ${this.#writer}: ${path}`);
        this.#writer = Math.max(this.#writer, attempt);
      }
      return { code: response.status, body: responseObject(response) };
    })();
    if (!isKilled) return answered;
    answered.catch(() => {});
    throw interrupted('killed with a request in flight');
  }

  /** Throws if the control plane is down, or dies before `work` is done. */
  #onServer<T>(work: (server: NonNullable<Cluster['serving']>) => Promise<T>): Promise<T> {
    const server = this.cluster.serving;
    return new Promise((resolve, reject) => {
      const fail = () => reject(interrupted('the API is unavailable'));
      if (!server) return fail();
      server.life.onDeath(fail);
      work(server).then(resolve, fail);
    });
  }

  #pause(): Promise<void> {
    return sleep(this.#life.clock, this.#random.between(2_000, 20_000));
  }

  #hits(fault: string, chance: number): boolean {
    const isHit = this.isFaulty && this.#random.chance(chance);
    if (isHit) this.count(fault);
    return isHit;
  }
}
