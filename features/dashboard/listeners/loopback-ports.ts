/** Chooses the port of a dashboard on the loopback address. */
import { listen } from '../../../server/process/listen.js';
import type { DashboardListener } from './dashboard-listener.js';

const HOST = '127.0.0.1';
export const DEFAULT_DASHBOARD_PORT = 6480;
const PORTS_TRIED = 20;

const portsFrom = (first: number): number[] => Array.from({ length: PORTS_TRIED }, (_, i) => first + i);

/** `troupe dashboard` does not take the port of a cluster that is stopped at the moment. */
export const forwarderPortsOf = (requested: number | undefined): number[] =>
  requested === undefined ? [...portsFrom(DEFAULT_DASHBOARD_PORT + PORTS_TRIED), 0] : [requested];

/**
 * A requested port is the only candidate. Otherwise the last port comes first, because browsers store the session by
 * port. A cluster whose API takes any free port leaves the usual ones to other clusters.
 */
export function dashboardPortsOf(requested: number | undefined, last: number | undefined, apiPort?: number): number[] {
  if (requested) return [requested];
  const usual = requested === 0 || apiPort === 0 ? [] : portsFrom(DEFAULT_DASHBOARD_PORT);
  return [...new Set([...(last ? [last] : []), ...usual, 0])];
}

export const loopbackUrl = (port: number): string => `http://${HOST}:${port}`;

/** Tries the ports in order, and resolves with the one that it listens on. Throws a one-line Error. */
export const listenOnLoopback = (listener: DashboardListener, ports: readonly number[]): Promise<number> =>
  listen(listener, HOST, ports);
