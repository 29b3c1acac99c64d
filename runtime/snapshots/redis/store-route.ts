/** The part of a store's configuration that changes when control-plane nodes join, are replaced or move. */
import type { Socket } from 'node:net';
import { dialFirst } from '../../../bus/dial/dial-first.js';
import { type Clock, sleep } from '../../process/clock.js';

export interface StoreRoute {
  /** IP addresses, of which only the primary's accepts connections. */
  readonly hosts: readonly string[];
  readonly port: number;
  /** How many replicas must confirm each write. */
  readonly replicas: number;
}

/** Failover managers need a few seconds to start and to open the store's new address. */
const SWITCH_MAX_MS = 30_000;
const REDIAL_MS = 50;

export const isOnRoute = ({ remoteAddress = '', remotePort }: Socket, { hosts, port }: StoreRoute): boolean =>
  remotePort === port && hosts.includes(remoteAddress);

/** Resolves when the route accepts connections, when `signal` aborts, or after a time limit. Never rejects. */
export async function waitForRoute({ hosts, port }: StoreRoute, clock: Clock, signal: AbortSignal): Promise<void> {
  const deadline = new AbortController();
  const timer = clock.after(SWITCH_MAX_MS, () => deadline.abort());
  const pause = (): Promise<void> => sleep(clock, REDIAL_MS);
  for (const either = AbortSignal.any([signal, deadline.signal]); !either.aborted; await pause()) {
    const dialed = await dialFirst(hosts, { port, signal: either, pause }).catch(() => undefined);
    dialed?.socket.destroy();
    if (dialed) break;
  }
  timer.cancel();
}
