/**
 * The handlers of Troupe's own paths below `/troupe/v1`, which query the nodes. Each handler authorizes its request
 * (pod-scope.ts), because a user may be entitled to a part of the answer.
 */
import type { QueryRoute } from '../access/query-permissions.js';
import type { ApiResponse } from '../api-request.js';
import type { QueryCall } from './query-call.js';

export type QueryRoutes = Partial<Record<QueryRoute, (call: QueryCall) => Promise<ApiResponse>>>;

export const coreQueries: QueryRoutes = {
  'GET /troupe/v1/hosts': async (call) => (await import('./actors/list-hosts.js')).listHosts(call),
  'GET /troupe/v1/actors': async (call) => (await import('./actors/list-actors.js')).listActors(call),
  'GET /troupe/v1/faults': async (call) => (await import('./actors/faults.js')).listFaults(call),
  'POST /troupe/v1/faults': async (call) => (await import('./actors/faults.js')).createFault(call),
  'DELETE /troupe/v1/faults': async (call) => (await import('./actors/faults.js')).clearFaults(call),
  'GET /troupe/v1/deleted-volumes': async (call) =>
    (await import('./volumes/deleted-volumes.js')).listDeletedVolumes(call),
  'POST /troupe/v1/deleted-volumes': async (call) =>
    (await import('./volumes/deleted-volumes.js')).assignDeletedVolume(call),
  'DELETE /troupe/v1/deleted-volumes': async (call) =>
    (await import('./volumes/deleted-volumes.js')).purgeDeletedVolume(call),
  'GET /troupe/v1/volume-usage': async (call) => (await import('./volumes/claim-sizes.js')).listClaimSizes(call),
  'GET /troupe/v1/machines': async (call) => (await import('./cluster/list-machines.js')).listMachines(call),
  'GET /troupe/v1/findings': async (call) => (await import('./cluster/list-findings.js')).listFindings(call),
};
