import { type Check, CLUSTER_PROGRAMS } from '../check.js';

export const fleetChecks: readonly Check[] = [
  {
    name: 'edge-fleets',
    about:
      'Workers at a site whose uplink is cut, delayed, throttled and lossy ([test/edge-fleets](../../test/edge-fleets/README.md)). `offline-reboot` runs one scenario; `idle-traffic` and `healing-traffic` take an hour each',
    run: ['test/edge-fleets/main.ts'],
    programs: CLUSTER_PROGRAMS,
    needs: ['root', 'dockerd'],
    covers: [
      'actors/controllers/nodes/healing',
      'actors/node-links',
      'bus',
      'features/federation/controller/sites',
      'fleet/enrolment',
      'fleet/rollout',
      'node-agent/healing',
      'node-agent/local-api',
      'node-agent/offline',
    ],
    minutes: 240,
    short: { minutes: 2, args: ['port-443'] },
  },
  {
    name: 'federation',
    about:
      'A hub and three members with real containers: division, overrides, stages, a bad image, failover, failback and a hub outage ([test/federation-lab](../../test/federation-lab/README.md)). `failover` runs one part',
    run: ['test/federation-lab/main.ts'],
    programs: CLUSTER_PROGRAMS,
    needs: ['root', 'dockerd'],
    partsNeed: ['Debian', 'Go'],
    covers: ['cli/commands/federation', 'features/federation'],
    minutes: 30,
    short: { minutes: 4, args: ['divide'] },
  },
  {
    name: 'life',
    about:
      "Three random sequences of failures, upgrades and restores on four machines in a cloud's network, under writes. `20 --upgrades` runs 20 upgrades between two builds, in which no request may fail. `--help` lists the options",
    run: ['test/lifecycle/main.ts'],
    programs: CLUSTER_PROGRAMS,
    needs: ['root'],
    partsNeed: ['dockerd'],
    covers: ['fleet'],
    minutes: 20,
    short: { minutes: 4, args: ['1', '--upgrades', '--simulated'] },
  },
  {
    name: 'life-virtual-ips',
    about: 'One such sequence on one Ethernet, with virtual IPs for the store and the API',
    run: ['test/lifecycle/main.ts', '--virtual-ips'],
    programs: CLUSTER_PROGRAMS,
    needs: ['root'],
    partsNeed: ['dockerd'],
    covers: ['fleet/failover'],
    minutes: 10,
    args: ['1'],
    short: { minutes: 4, args: ['1', '--upgrades', '--simulated'] },
  },
  {
    name: 'operations',
    about:
      "Operator procedures on lab machines, in a cloud's network unless they need virtual IPs. `backups` runs one; `manual` and `three-machines` run this manual's commands; `released-upgrade` starts from the last release",
    run: ['test/operations/main.ts'],
    programs: CLUSTER_PROGRAMS,
    needs: ['root'],
    partsNeed: ['dockerd'],
    covers: ['cli/commands/fleet', 'docs/install', 'features/manifests', 'fleet'],
    minutes: 70,
    short: { minutes: 2, args: ['manifests'] },
  },
];
