/** Mutations of the rules that keep a device from being allocated twice. The device simulation must detect each. */
import type { Mutation } from '../mutations.js';

export const deviceMutations: readonly Mutation[] = [
  {
    name: 'a device is free until its allocation is stored',
    module: 'actors/scheduler/devices/device-state.js',
    find: 'this.usage.set(`pod ${podUid}`, uid, allocation.devices?.results);',
    replace: '',
  },
  {
    name: 'an allocation is committed without the guard of its auctioneer',
    module: 'actors/scheduler/devices/claim-writer.js',
    find: 'guards: [guard]',
    replace: 'guards: []',
  },
  {
    name: 'nodes are not asked for their prepared claims after a generation bump',
    module: 'actors/scheduler/devices/node-survey.js',
    find: 'this.deps.holdMs === 0',
    replace: 'true',
  },
  {
    name: 'an allocation that reappears is prepared while another node has its device',
    module: 'actors/scheduler/devices/claims-to-prepare.js',
    find: '= findUnrecordedUse(state, survey, claim);',
    replace: '= undefined;',
  },
  {
    name: 'a partition is allocated regardless of its counters',
    module: 'actors/scheduler/devices/trial.js',
    find: 'consumes.size === 0',
    replace: 'true',
  },
];
