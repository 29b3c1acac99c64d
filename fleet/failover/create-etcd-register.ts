/** Creates the client for a fleet's etcd members on a control-plane node. */
import { Agent as HttpAgent } from 'node:http';
import { Agent as HttpsAgent } from 'node:https';
import { EtcdRegister } from './etcd-register.js';
import type { Clock } from '../../runtime/process/clock.js';
import { type Fleet, localControlPlaneNode, type fleetSecretFiles } from '../../schemas/fleet/machines.js';

export interface FleetSource {
  /** The current configuration. */
  readonly fleet: Fleet;
  /** Undefined if the secret does not exist. */
  secret(name: keyof typeof fleetSecretFiles): string | undefined;
}

/** The local etcd member is tried first. */
export function createEtcdRegister(source: FleetSource, clock: Clock): EtcdRegister {
  const [ca, cert, key] = [source.secret('ca'), source.secret('certificate'), source.secret('key')];
  const usesTls = ca !== undefined && cert !== undefined && key !== undefined;
  const settings = { keepAlive: true };
  return new EtcdRegister({
    get servers() {
      const { controlMachines, ports } = source.fleet;
      const own = localControlPlaneNode(source.fleet);
      const others = controlMachines.filter(({ name }) => name !== own?.name);
      const all = own ? [own, ...others] : others;
      return all.map(({ address }) => `${usesTls ? 'https' : 'http'}://${address}:${ports.keeper}`);
    },
    agent: usesTls ? new HttpsAgent({ ...settings, ca, cert, key }) : new HttpAgent(settings),
    cluster: source.fleet.cluster,
    clock,
  });
}
