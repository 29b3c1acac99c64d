import test from 'ava';
import { HealthPublisher, type PublisherDependencies } from '../../../../fleet/health/publish-health.js';
import type { Fault } from '../../../../schemas/fleet/fleet-health.js';
import { PUBLISH_HEALTH_EVERY_MS, type PublishedHealth } from '../../../../schemas/fleet/published-health.js';

type Records = Parameters<Parameters<PublisherDependencies['records']>[0]>[0];

class Publishers {
  nowMs = 1_000;
  isWanted = true;
  faults: readonly Fault[] = [];
  record: PublishedHealth | undefined;
  #version = 0;
  readonly #write = async (_name: string, _kind: string, value: unknown): Promise<boolean> => {
    this.record = value as PublishedHealth;
    return ++this.#version > 0;
  };
  readonly #records: Records = {
    read: async <T>() => this.record && { value: this.record as T, version: String(this.#version) },
    add: this.#write,
    replace: this.#write,
    remove: async () => {
      this.record = undefined;
      return true;
    },
  };

  on(machine: string): HealthPublisher {
    return new HealthPublisher({
      machine,
      records: (work) => work(this.#records),
      isWanted: async () => this.isWanted,
      measure: async () => ({ faults: this.faults, voters: {} }),
      clock: { now: () => this.nowMs, monotonic: () => this.nowMs, after: () => ({ cancel() {} }) },
    });
  }

  async rounds(count: number, ...publishers: readonly HealthPublisher[]): Promise<void> {
    for (let round = 0; round < count; round++) {
      this.nowMs += PUBLISH_HEALTH_EVERY_MS;
      for (const publisher of publishers) await publisher.publish();
    }
  }
}

test('one node publishes, and another takes over when it stops, without restarting the age of a fault', async (t) => {
  const stage = new Publishers();
  const [m1, m2] = [stage.on('m1'), stage.on('m2')];
  stage.faults = [{ machine: 'm3', part: 'disk', message: 'full', fix: 'free it' }];
  await stage.rounds(5, m1, m2);
  const faultsSinceMs = 1_000 + PUBLISH_HEALTH_EVERY_MS;
  t.like(stage.record, { publisher: 'm1', faultsSinceMs });
  await stage.rounds(2, m2);
  t.like(stage.record, { publisher: 'm2', timeMs: stage.nowMs, faultsSinceMs });
});

test('a cluster that has shrunk to one node keeps no record, which would go stale', async (t) => {
  const stage = new Publishers();
  await stage.rounds(1, stage.on('m1'));
  t.truthy(stage.record);
  stage.isWanted = false;
  await stage.rounds(1, stage.on('m2'));
  t.is(stage.record, undefined);
});
