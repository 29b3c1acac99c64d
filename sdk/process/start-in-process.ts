/** Runs an extension with real time and a real API server. */
import { randomBytes } from 'node:crypto';
import { hostname } from 'node:os';
import { SystemClock } from '../../runtime/process/clock.js';
import { SystemTurn } from '../../runtime/process/turn.js';
import type { ApiEndpoint } from '../../client/transport/api-endpoint.js';
import { ApiRequests } from '../../client/transport/api-requests.js';
import type { Extension } from '../definitions/extension.js';
import { qualifiedNameOf } from '../manifests/names.js';
import { type RunningExtension, startExtension } from '../runner/start-extension.js';
import { lineLogger } from './line-logger.js';

export const startInProcess = (extension: Extension, endpoint: ApiEndpoint): RunningExtension =>
  startExtension(extension, {
    api: new ApiRequests(endpoint, qualifiedNameOf(extension.name), {
      onWarning: (warning) => lineLogger.warn({ warning }, 'the API sent a warning'),
    }),
    clock: new SystemClock(),
    turn: new SystemTurn(),
    logger: lineLogger,
    identity: `${hostname()}_${randomBytes(4).toString('hex')}`,
    external: extension.external?.(),
  });
