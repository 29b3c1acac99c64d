/** Chooses the gateway's ports. They are usually the same after a restart. */
import { hash } from 'node:crypto';
import { gatewayPorts } from '../../../../../schemas/multicluster/multicluster-service.js';

const { first: FIRST_PORT, count: PORT_COUNT } = gatewayPorts;

/** Calls `bind` with one port after another, beginning at one that depends on `id`, or else at the first. */
export async function bindFreePort<T>(id: string | undefined, bind: (port: number) => Promise<T>): Promise<T> {
  const start = id === undefined ? 0 : hash('sha1', id, 'buffer').readUInt32BE();
  for (let tried = 0; tried < PORT_COUNT; tried++) {
    try {
      return await bind(FIRST_PORT + ((start + tried) % PORT_COUNT));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EADDRINUSE') throw error;
    }
  }
  throw new Error(`the gateway's ports ${FIRST_PORT} to ${FIRST_PORT + PORT_COUNT - 1} are all in use`);
}
