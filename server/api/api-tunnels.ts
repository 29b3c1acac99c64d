/**
 * Tunnels the API to pods on nodes without a gateway: the node agent requests a connection, and this gateway opens a
 * stream to it.
 */
import { connect } from 'node:net';
import { pipeline } from 'node:stream/promises';
import type { Bus, Subscription } from '../../bus/bus.js';
import { apiCallsSubject } from '../../bus/subjects.js';
import { connectTo } from '../../runtime/services/destination.js';
import type { ApiCall } from '../../schemas/messages/node-link.js';
import { localHostOf } from '../../schemas/addresses/listen-address.js';

/** `host` and `port` are this gateway's listen address. */
export const serveApiTunnels = (bus: Bus, host: string, port: number): Subscription =>
  bus.serveQueue(apiCallsSubject, async ({ message }) => {
    const { node, id } = message as ApiCall; // Only hosts may publish on this subject.
    const pod = await connectTo(bus, { node, open: { kind: 'api', id } });
    const api = connect({ host: localHostOf(host), port, allowHalfOpen: true });
    void Promise.all([pipeline(pod, api), pipeline(api, pod)]).catch(() => {}); // Either side may close.
  });
