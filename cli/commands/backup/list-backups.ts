/** `troupe backup list`. */
import { withClient } from '../addon/addon-client.js';
import { listClaims } from './list.js';
import { type ListOptions, listSnapshots } from './list-snapshots.js';

export const listBackups = (claim: string | undefined, options: ListOptions): Promise<void> =>
  withClient(options, (client) =>
    claim === undefined ? listClaims(client, options) : listSnapshots(client, claim, options),
  );
