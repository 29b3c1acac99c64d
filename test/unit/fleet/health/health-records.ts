/** Health records of three working nodes, of which m1 runs the primary. */
import { WORKING } from '../../../../fleet/health/probe.js';
import type { Fleet } from '../../../../schemas/fleet/machines.js';
import type { MemberHealth } from '../../../../schemas/fleet/member-health.js';

export const NAMES = ['m1', 'm2', 'm3'];
export const PARTS = ['redis', 'nats', 'voter', 'keeper', 'host', 'gateway'];

export const aFleet = (more: Partial<Fleet> = {}): Fleet => ({
  format: 3,
  cluster: 'prod',
  clusterId: 'a1',
  machine: 'm2',
  data: '/nowhere',
  controlMachines: NAMES.map((name, index) => ({ name, address: `10.0.0.${index + 1}` })),
  ports: { redis: 11, nats: 2, natsRoutes: 3, api: 4, join: 5, keeper: 6 },
  storePort: 8,
  ...more,
});

export const aRecord = (machine: string): MemberHealth => ({
  machine,
  parts: Object.fromEntries(PARTS.map((name) => [name, WORKING])),
  replication: { primary: 'm1', term: 3, replicas: machine === 'm1' ? ['m2', 'm3'] : [] },
  agreement: { primary: 'm1', term: 3, members: NAMES },
  routes: NAMES.filter((name) => name !== machine),
  addedServers: [],
  freeDiskBytes: 2 ** 34,
  timeMs: 0,
  clockOffsetMs: 0,
});
