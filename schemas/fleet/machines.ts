/**
 * What a machine knows of its cluster before anything runs: `/etc/troupe/fleet.json`. `troupe init` and `troupe join` write it, and processes of this machine read it again when it
 * changes. It holds no secret; those lie beside it, where `secretsBeside` says.
 */

/** Runs Redis, NATS, a host and a gateway. */
export interface ControlMachine {
  readonly name: string;
  /** An IP address, by which the others reach it. */
  readonly address: string;
  /** When it joined, as its record says: another machine may get its name, and its address, too. */
  readonly since?: string | undefined;
  /** It is about to be switched off: others take over what it leads. */
  readonly isLeaving?: boolean | undefined;
}

/** One that moves between control machines, on the network segment that they share. */
export interface SharedAddress {
  readonly address: string;
  /** The interface of this machine: `eth0`. */
  readonly interface: string;
}

export interface FleetPorts {
  /** With TLS by the fleet's own authority, also between its servers; so has NATS. */
  readonly redis: number;
  readonly nats: number;
  /** Between the servers of NATS. */
  readonly natsRoutes: number;
  /** The port of the Kubernetes API. */
  readonly api: number;
  /** Where machines join. */
  readonly join: number;
  /** Of the keepers' voters, who use the next one among themselves. */
  readonly keeper: number;
}

export interface Fleet {
  /** Counts changes that an older program could misread. */
  readonly format: 1;
  /** The name that subjects on NATS and keys in Redis begin with. */
  readonly cluster: string;
  /** Chosen at `init`: no two clusters have the same. */
  readonly clusterId: string;
  /** This machine's name. */
  readonly machine: string;
  /** This machine is one of them, or runs pods alone. With a single one nobody votes and no keeper runs. */
  readonly controlMachines: readonly ControlMachine[];
  readonly ports: FleetPorts;
  /** The folder where its processes keep what they have, each in one of its own. */
  readonly data: string;
  /** Where the master of Redis is reached; that of the only machine where absent. */
  readonly storeAddress?: SharedAddress;
  readonly apiAddress?: SharedAddress;
  /** How long certificates are good; one year where it is absent. */
  readonly certificateYears?: number | undefined;
  /** As gateways take it, where a cluster that moved in had one; the cluster itself says whether roles count where it is absent. */
  readonly authorizationMode?: string | undefined;
  /** How often somebody has gone on without the other control machines (`troupe store recover`, `troupe restore`): those of an earlier era may not come back. */
  readonly era?: number | undefined;
  /** The resourceVersion of the machine records from which `controlMachines` was taken. It orders lists of one era. */
  readonly revision?: number | undefined;
  /** The voters of the other machines were there before this one's, and have let it in. */
  readonly joinsVoters?: boolean | undefined;
}

export const FLEET_FILE = '/etc/troupe/fleet.json';

/** Paths from the folder of the fleet's file; only root reads them. A machine that runs pods alone has the certificate of the authority and nothing else. */
export const secretsBeside = {
  /** The authority of NATS, Redis and keepers, which is not that of the Kubernetes API. */
  ca: 'tls/ca.crt',
  caKey: 'tls/ca.key',
  /** This machine's, as a server and as a client: it names all of its addresses and the shared ones. */
  certificate: 'tls/machine.crt',
  key: 'tls/machine.key',
  /** Of Redis' user `troupe.admin`, who may do everything, and of `troupe.replica`: the same on all control machines. */
  redisAdmin: 'redis-admin.password',
  redisReplica: 'redis-replica.password',
} as const;

/** Its message is one line. */
export class FleetFileError extends Error {
  override readonly name = 'FleetFileError';
}

/** Reads the file's text. Throws FleetFileError. */
export function fleetIn(text: string): Fleet {
  const fleet = parsed(text);
  if (fleet.format !== 1) throw new FleetFileError('it is of a newer version of Troupe, or no file of `troupe init`');
  const { cluster, clusterId, machine, data, controlMachines, ports } = fleet;
  const isWhole =
    [cluster, clusterId, machine, data].every((name) => typeof name === 'string' && name !== '') &&
    Array.isArray(controlMachines) &&
    controlMachines.length > 0 &&
    typeof ports === 'object';
  if (!isWhole)
    throw new FleetFileError('something is missing in it: its cluster, this machine, or all control machines');
  return fleet;
}

/** Three can lose one and still agree; a fourth would help nobody. */
export const CONTROL_MACHINES_MAX = 3;

/** Whether keepers lead the store, so that it has its shared address, and the API has one if the file names it. */
export const hasKeepers = ({ controlMachines, storeAddress }: Fleet): boolean =>
  storeAddress !== undefined && controlMachines.length === CONTROL_MACHINES_MAX;

/** Whether this control machine has a gateway: one that leaves has none, where the others take over the API's address. */
export const servesApi = (fleet: Fleet): boolean =>
  !(hasKeepers(fleet) && fleet.apiAddress !== undefined && ownControl(fleet)?.isLeaving === true);

/** Where the store's master is reached. */
export const storeHost = (fleet: Fleet): string =>
  (hasKeepers(fleet) ? fleet.storeAddress : fleet.controlMachines[0])!.address;

/** This machine as a control machine; undefined where it runs pods alone. */
export const ownControl = ({ machine, controlMachines }: Fleet): ControlMachine | undefined =>
  controlMachines.find(({ name }) => name === machine);

/** A name alone says too little, since `troupe machines replace` lets it be given again. */
export const isSameMachine = (one: ControlMachine, other: Partial<ControlMachine>): boolean =>
  one.name === other.name &&
  one.address === other.address &&
  (one.since === undefined || other.since === undefined || one.since === other.since);

function parsed(text: string): Fleet {
  try {
    return JSON.parse(text) ?? {};
  } catch (error) {
    throw new FleetFileError(`it is no JSON: ${error instanceof Error ? error.message : ''}`);
  }
}
