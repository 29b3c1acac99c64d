/** The way to the voters of a fleet, from one of its control machines. */
import { Agent as HttpAgent } from 'node:http';
import { Agent as HttpsAgent } from 'node:https';
import { EtcdRegister } from './etcd-register.js';
import type { Clock } from '../../runtime/process/clock.js';
import { type Fleet, ownControl, type secretsBeside } from '../../schemas/fleet/machines.js';

export interface KnownFleet {
  /** As it is now. */
  readonly fleet: Fleet;
  /** Undefined where there is none. */
  secret(name: keyof typeof secretsBeside): string | undefined;
}

/** This machine's own voter is asked first. */
export function registerOf(known: KnownFleet, clock: Clock): EtcdRegister {
  const [ca, cert, key] = [known.secret('ca'), known.secret('certificate'), known.secret('key')];
  const isSecret = ca !== undefined && cert !== undefined && key !== undefined;
  const settings = { keepAlive: true };
  return new EtcdRegister({
    get servers() {
      const { controlMachines, ports } = known.fleet;
      const own = ownControl(known.fleet);
      const others = controlMachines.filter(({ name }) => name !== own?.name);
      const all = own ? [own, ...others] : others;
      return all.map(({ address }) => `${isSecret ? 'https' : 'http'}://${address}:${ports.keeper}`);
    },
    agent: isSecret ? new HttpsAgent({ ...settings, ca, cert, key }) : new HttpAgent(settings),
    cluster: known.fleet.cluster,
    clock,
  });
}
