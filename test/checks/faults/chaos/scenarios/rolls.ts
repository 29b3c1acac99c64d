/** Restarts hosts, gateways and NATS gracefully under load. No request may fail. `npm run check -- chaos-rolls`. */
import { setTimeout as pause } from 'node:timers/promises';
import type { RunScene } from '../chaos-run.js';
import type { ApiClient } from '../../../../harness/cluster/api-client.js';
import { aConfigMap } from '../../../../harness/fixtures/a-workload.js';
import { faultNamed } from '../faults/faults.js';
import { type Scenario, usualSize, usualTraffic } from './scenario.js';

const recoveryMs = 1_000;
const place = '/api/v1/namespaces/default/configmaps';

export function rolls(count: number): Scenario {
  return {
    about: `${count} graceful restarts of a host, a gateway and a NATS server each, without a failed request`,
    size: { ...usualSize, natsServers: 2 },
    traffic: usualTraffic,
    async act(scene) {
      const slow = new SlowUploads(scene);
      slow.start();
      for (let i = 0; i < count; i++) {
        for (const name of ['roll-host', 'roll-gateway']) {
          await faultNamed(name).act(scene);
          await pause(recoveryMs);
        }
        await rollNats(scene, i);
      }
      await slow.stop();
      for (const [what, times] of scene.diary.answers)
        if (!/^\d+$/.test(what)) scene.verdict.broken('a graceful restart fails no request', `${what}: ${times} times`);
    },
  };
}

/** Drains a NATS server's clients to the other server, then restarts it. */
async function rollNats({ cluster, diary }: RunScene, i: number): Promise<void> {
  const server = cluster.natsServers[i % cluster.natsServers.length]!;
  await diary.during('graceful restart of a NATS server (lame duck mode)', async () => {
    await server.lameDuck();
    await server.startAgain();
    await pause(recoveryMs);
  });
}

const uploadMs = 4_000;
const startsMs = 500;

/** Sends slow requests to each gateway. A graceful restart must wait for them. */
class SlowUploads {
  #isOver = false;
  #count = 0;
  readonly #underWay = new Set<Promise<void>>();
  #starting: Promise<void> = Promise.resolve();

  constructor(private readonly scene: RunScene) {}

  start(): void {
    this.#starting = this.#run();
  }

  async stop(): Promise<void> {
    this.#isOver = true;
    await this.#starting;
    await Promise.all(this.#underWay);
  }

  async #run(): Promise<void> {
    const clients = this.scene.cluster.gateways.map((_, i) => this.scene.traffic.client(i));
    for (; !this.#isOver; await pause(startsMs)) {
      for (const client of clients) {
        const upload = this.#upload(client, `slow-${++this.#count}`).finally(() => this.#underWay.delete(upload));
        this.#underWay.add(upload);
      }
    }
  }

  /** A gateway that is down refuses the request, which is not a failure. */
  async #upload(client: ApiClient, name: string): Promise<void> {
    const { verdict } = this.scene;
    const answer = await client.request('POST', place, aConfigMap(name), 'application/json', uploadMs);
    if (answer.kind === 'refused') return;
    verdict.saw('slow requests');
    const what = answer.kind === 'lost' ? answer.why : `${answer.code} ${answer.body?.message ?? ''}`;
    if (what !== '201 ')
      verdict.broken('a graceful restart fails no request', `${name}, which took ${uploadMs} ms: ${what}`);
  }
}
