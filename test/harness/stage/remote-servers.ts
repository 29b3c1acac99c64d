/** Stand-ins for tests without aggregated API servers. */
import type { RemoteApis } from '../../../runtime/aggregation/remote-apis.js';
import type { RemoteServers } from '../../../runtime/aggregation/remote-servers.js';

export const noServers: Pick<RemoteServers, 'request'> = {
  request: async () => {
    throw new Error('no server');
  },
};

export const noApis: Pick<RemoteApis, 'start' | 'all' | 'of'> = { start: async () => {}, all: [], of: () => undefined };
