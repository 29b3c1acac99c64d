/**
 * Serves a Service's `healthCheckNodePort` for load balancers, as kube-proxy does: on any path, responds 200 if this
 * node has ready endpoints and 503 otherwise.
 */
import { createServer, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Logger } from '../../../runtime/process/logger.js';
import type { EndpointSliceItem, ServiceItem } from '../../../schemas/messages/service-feeds.js';
import { splitKey } from '../../../schemas/meta/object.js';
import type { NodeLocation } from '../../../networking/services/choose-endpoints.js';

interface Check {
  readonly port: number;
  readonly servers: readonly Server[];
  count: number;
}

export interface HealthChecksDependencies {
  readonly location: NodeLocation & { readonly addresses: readonly string[] };
  readonly logger: Logger;
  /** Called when `endpoints` has changed, except by `stop`. */
  readonly onChange?: () => void;
}

export class HealthChecks {
  readonly #checks = new Map<string, Check>();
  /** Whether the machine's Service rules are in sync. */
  isHealthy = false;

  constructor(private readonly deps: HealthChecksDependencies) {}

  /** Call whenever a Service or its endpoints change. */
  record(key: string, service: ServiceItem | undefined, slices: readonly EndpointSliceItem[]): void {
    const port = service?.healthCheckNodePort;
    const before = this.#checks.get(key);
    if (before && before.port !== port) {
      this.#close(key, before);
      this.deps.onChange?.();
    }
    if (port === undefined) return;
    const check = this.#checks.get(key) ?? { port, servers: this.#listen(key, port), count: 0 };
    check.count = this.#countOf(slices);
    this.#checks.set(key, check);
  }

  /** Where the checks are served. A port that another process has taken is not among them. */
  get endpoints(): readonly { address: string; port: number }[] {
    const servers = [...this.#checks.values()].flatMap((check) => check.servers.filter(({ listening }) => listening));
    return servers.map((server) => server.address() as AddressInfo).map(({ address, port }) => ({ address, port }));
  }

  /** Call when the node's addresses have changed. */
  listenAgain(): void {
    for (const [key, check] of Array.from(this.#checks)) {
      this.#close(key, check);
      this.#checks.set(key, { ...check, servers: this.#listen(key, check.port) });
    }
  }

  stop(): void {
    for (const [key, check] of this.#checks) this.#close(key, check);
  }

  /** Counts distinct addresses of one family, so that a pod with several ports or families counts once. */
  #countOf(slices: readonly EndpointSliceItem[]): number {
    const endpoints = slices.flatMap((slice) => (slice.family === slices[0]?.family ? slice.ends : []));
    return new Set(
      endpoints
        .filter(({ ready, node }) => ready && node === this.deps.location.node)
        .map(({ addresses }) => addresses[0]),
    ).size;
  }

  #close(key: string, { servers }: Check): void {
    this.#checks.delete(key);
    for (const server of servers) {
      server.close();
      server.closeAllConnections();
    }
  }

  #listen(key: string, port: number): Server[] {
    return this.deps.location.addresses.map((host) => {
      const server = createServer((_, response) => this.#answer(key, response));
      server.on('error', ({ message }) =>
        this.deps.logger.warn(
          { service: key, port, error: message },
          'failed to serve the health check node port of a Service',
        ),
      );
      return server.listen({ host, port }, () => this.deps.onChange?.()).unref();
    });
  }

  #answer(key: string, response: ServerResponse): void {
    const { namespace, name } = splitKey(key);
    const localEndpoints = this.#checks.get(key)?.count ?? 0;
    const answer = { service: { namespace, name }, localEndpoints, serviceProxyHealthy: this.isHealthy };
    response.writeHead(localEndpoints > 0 && this.isHealthy ? 200 : 503, {
      'content-type': 'application/json',
      'x-content-type-options': 'nosniff',
      'x-load-balancing-endpoint-weight': localEndpoints,
    });
    response.end(JSON.stringify(answer, null, '\t'));
  }
}
