/** What `compose/` uses of `client/cluster-client.ts`, without its sockets and kubeconfigs. */
import { ServerError } from '../../../client/server-error.js';
import { StatusError } from '../../../schemas/errors.js';
import { withQuery } from '../../api/request.js';

// Safari lacks the symbol that `using` needs.
(Symbol as { dispose?: symbol }).dispose ??= Symbol.for('Symbol.dispose');

export { ServerError };

export const queryText = (query: Parameters<typeof withQuery>[1] = {}): string => withQuery('', query).slice(1);

export const commandError = (error: unknown): Error =>
  error instanceof StatusError ? new ServerError(error.toStatus()) : (error as Error);
