/**
 * `troupe keeper`: runs this control-plane node's failover manager, which manages the Redis primary and the virtual
 * IPs.
 */
import { LeasedAddresses } from '../../node-agent/network/leased-addresses/leased-addresses.js';
import type { AddressName, HeldAddresses } from './held-addresses.js';
import { Keeper } from './keeper.js';
import { keeperTimes } from './keeper-times.js';
import { RedisStoreServer } from './redis-store-server.js';
import { livesUntilSignal } from '../../server/cluster/process-life.js';
import { type ControlMachine, ownControl, type SharedAddress } from '../../schemas/fleet/machines.js';
import type { Life } from '../../server/process/process-ports.js';
import { ApiWatch } from './api-watch.js';
import { FleetFile } from './fleet-file.js';
import { endQuiet, quietPort } from './quiet-port.js';
import { registerOf } from './register-of.js';

export interface KeeperOptions {
  readonly fleet: string;
  readonly data: string;
}

export function keeper({ fleet, data }: KeeperOptions): Promise<void> {
  return livesUntilSignal('keeper', data, (life) => keep(new FleetFile(fleet, life.clock, life.logger), life));
}

async function keep(file: FleetFile, { clock, logger, progress, ends }: Life): Promise<void> {
  const { machine, ports, storeAddress, apiAddress } = file.fleet;
  const own = ownControl(file.fleet);
  if (!own) throw new Error(`${machine} is a worker node: the failover manager runs only on control-plane nodes`);
  if (!storeAddress)
    throw new Error('the fleet file has no storeAddress, the virtual IP that the failover manager requires');
  const addresses = new LeasedAddresses({ clock, logger });
  const server = new RedisStoreServer({ ...redisOf(file, own), machines: () => redisPlaces(file), clock });
  const api = apiAddress && new ApiWatch('127.0.0.1', ports.api, clock);
  if (apiAddress) {
    await quietPort(apiAddress.address, ports.api).catch((error: Error) =>
      logger.warn(
        { error: error.message },
        'failed to suppress TCP resets: connections may be refused briefly when the API moves',
      ),
    );
    ends.push(() => endQuiet().catch(() => {}));
  }
  const running = new Keeper({
    me: machine,
    machines: () => file.fleet.controlMachines.map(({ name }) => name),
    isLeaving: () => ownControl(file.fleet)?.isLeaving === true,
    register: registerOf(file, clock),
    server,
    addresses: byName(addresses, { store: storeAddress, api: apiAddress }),
    isApiThere: () => api?.isThere ?? false,
    clock,
    logger,
  });
  const over = running.run();
  ends.push(async () => {
    running.end();
    await over;
    server.close();
    addresses.close();
  });
  progress.say(`Failover manager on ${machine} is managing the store at ${storeAddress.address}.`);
  await Promise.race([over, addresses.ended.then((why) => Promise.reject(new Error(why)))]);
}

function byName(leased: LeasedAddresses, all: Readonly<Record<AddressName, SharedAddress | undefined>>): HeldAddresses {
  return {
    renew: async (name, untilMs) =>
      all[name] !== undefined && leased.hold(all[name], untilMs + keeperTimes.addressLifeMs),
    giveBack: async (name) => all[name] && leased.giveBack(all[name]),
  };
}

/** Redis is reached at the machine's own address, which its certificate names. */
function redisOf(file: FleetFile, { address }: ControlMachine) {
  const password = file.secret('redisAdmin');
  const username = password === undefined ? undefined : 'troupe.admin';
  return { host: address, port: file.fleet.ports.redis, username, password, ca: file.secret('ca') };
}

function redisPlaces({ fleet }: FleetFile) {
  return new Map(
    fleet.controlMachines.map(({ name, address }) => [name, { host: address, port: fleet.ports.redis }] as const),
  );
}
