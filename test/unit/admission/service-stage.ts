/**
 * Test stage for Service writes whose originators may crash or pause between two asks. It checks which Service holds
 * each address and port.
 */
import { ReservationController } from '../../../actors/controllers/networking/reservation-controller.js';
import { StoreNamespaceGuards } from '../../../server/wiring/store-namespace-guards.js';
import type { AskParameters } from '../../../runtime/actor/bus-directory.js';
import type { ActorResourceClient } from '../../../runtime/writes/actor-resource-client.js';
import {
  ADDRESS_TYPE,
  allocatedItemsOf,
  NODE_PORT_TYPE,
} from '../../../schemas/kinds/networking/service-allocations.js';
import type { Service } from '../../../schemas/meta/object.js';
import { settle } from '../../harness/stage/manual-clock.js';
import { startStage } from '../../harness/stage/stage.js';

/**
 * The fault injected at the originator's ask number `at`: it crashes before sending the ask (`unsent`), crashes before
 * receiving the reply (`unheard`), or pauses until it is woken (`asleep`).
 */
export interface Fate {
  readonly kind: 'unsent' | 'unheard' | 'asleep';
  readonly at: number;
}

export async function aServiceStage(cidrs: readonly string[]) {
  const { clock, controlPlane, store } = await startStage({ cidrs });
  const { caches } = controlPlane;
  const client = controlPlane.clientFor('test');
  await controlPlane.run([], [new ReservationController(new StoreNamespaceGuards(store))]);
  const sleepers: (() => void)[] = [];
  const conflicts: string[] = [];
  const services = await caches.of('services');
  const objectsOf = (type: string) => caches.loaded(type)!.list();

  /** After every commit, checks that each address and port has only one holder and is reserved for that holder. */
  services.subscribe(() => {
    const holders = new Map<string, string>();
    for (const { key, object } of services.list()) {
      for (const { type, name } of allocatedItemsOf(object as Service)) {
        const id = `${type}/${name}`;
        const parent = caches.loaded(type)!.get(name)?.object['spec'].parentRef;
        if (holders.has(id)) conflicts.push(`${id} belongs to ${holders.get(id)} and ${key}`);
        if (`${parent?.namespace}/${parent?.name}` !== key) conflicts.push(`${id} is not reserved for ${key}`);
        holders.set(id, key);
      }
    }
  });

  function originator(fate?: Fate): ActorResourceClient {
    let asks = 0;
    const never = new Promise<never>(() => {});
    const ask = async (parameters: AskParameters): Promise<unknown> => {
      const isNow = fate?.at === ++asks;
      if (isNow && fate?.kind === 'unsent') return never;
      if (isNow && fate?.kind === 'asleep') await new Promise<void>((resolve) => sleepers.push(resolve));
      const answer = await controlPlane.directory.ask(parameters);
      return isNow && fate?.kind === 'unheard' ? never : answer;
    };
    return client.by(() => ({ ask })).as({ username: 'u', groups: [], class: 'user' });
  }

  return {
    controlPlane,
    conflicts,
    client,
    originator,
    /** Lets pending work settle and advances the clock by `ms`. */
    async pass(ms: number) {
      for (let i = 0; i < 30; i++) await settle();
      if (ms > 0) await clock.advance(ms);
      for (let i = 0; i < 30; i++) await settle();
    },
    wakeAll: () => sleepers.splice(0).forEach((wake) => wake()),
    services: () => objectsOf('services').map(({ object }) => object as Service),
    reserved: () => [...objectsOf(ADDRESS_TYPE), ...objectsOf(NODE_PORT_TYPE)].map(({ name }) => name),
    stop: () => controlPlane.stop(),
  };
}

export const aService = (name: string, spec: object = {}) => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name, namespace: 'default' },
  spec: { ports: [{ port: 80 }], ...spec },
});
