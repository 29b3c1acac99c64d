/** Allocates and reserves the cluster IPs and node ports for a write of a Service, in Kubernetes' order. */
import { type FieldError, InternalError, InvalidError } from '../../schemas/errors.js';
import { keepsPreference, resolveIpFamilies } from '../../schemas/kinds/networking/service-families.js';
import {
  hasAddress,
  hasNodePorts,
  isHeadless,
  needsHealthCheck,
  type ServiceSpec,
} from '../../schemas/kinds/networking/service-spec.js';
import { invalid } from '../../schemas/meta/field-errors.js';
import type { IpFamily } from '../../schemas/go/ip-address.js';
import type { Service } from '../../schemas/meta/object.js';
import type { Reservations } from './reservations.js';
import { type ServiceAllocator, AllocationError } from './service-allocator.js';

/**
 * Returns a copy of `next`'s spec with the allocated values filled in. Throws InvalidError or InternalError, leaving
 * what was reserved so far in `reservations`.
 */
export async function allocateSpec(
  next: Service,
  previous: Service | undefined,
  serviceAllocator: ServiceAllocator,
  reservations: Reservations,
): Promise<ServiceSpec> {
  const spec: ServiceSpec = { ...next.spec, ports: next.spec?.ports?.map((port) => ({ ...port })) };
  const allocator = new Allocator(next.metadata.name, spec, previous?.spec, serviceAllocator, reservations);
  await allocator.run();
  return spec;
}

class Allocator {
  constructor(
    private readonly name: string,
    private readonly spec: ServiceSpec,
    private readonly old: ServiceSpec | undefined,
    private readonly pool: ServiceAllocator,
    private readonly reservations: Reservations,
  ) {}

  async run(): Promise<void> {
    const { spec, old } = this;
    if (hasAddress(spec)) {
      this.#reject(resolveIpFamilies(spec, old, await this.pool.families()));
      if (!keepsPreference(spec, old)) await this.#takeAddresses();
    }
    if (hasNodePorts(spec)) await (old ? this.#takeNewPorts(old) : this.#takeFirstPorts());
    if (needsHealthCheck(spec) && !(old && needsHealthCheck(old))) await this.#takeHealthPort();
  }

  #reject(errors: readonly FieldError[]): void {
    if (errors.length > 0) throw new InvalidError({ group: '', kind: 'Service', name: this.name }, errors);
  }

  /**
   * Allocates all addresses for a Service that had none, otherwise only a secondary one. Existing addresses are
   * immutable, which validation enforces.
   */
  async #takeAddresses(): Promise<void> {
    const { spec, old } = this;
    const families = (spec.ipFamilies ?? []) as IpFamily[];
    const kept = old && hasAddress(old) ? (old.clusterIPs?.length ?? 0) : 0;
    if (isHeadless(spec) || (old && isHeadless(old))) return;
    if (kept > 0 && families.length <= (old?.ipFamilies?.length ?? 0)) return;
    const addresses = [...(spec.clusterIPs ?? [])];
    for (let i = kept; i < families.length; i++) addresses[i] = await this.#takeAddress(families[i]!, addresses[i]);
    spec.clusterIPs = addresses;
    spec.clusterIP = addresses[0];
  }

  async #takeAddress(family: IpFamily, wanted: string | undefined): Promise<string> {
    const { pool, reservations, name, spec } = this;
    try {
      if (!wanted) return await pool.takeAnyAddress(family, reservations);
      await pool.takeAddress(wanted, reservations);
      return wanted;
    } catch (error) {
      if (!(error instanceof AllocationError)) throw error;
      if (!wanted) {
        const reason = `failed to allocate a serviceIP for Service ${JSON.stringify(name)}: ${error.message}`;
        throw new InternalError(reason);
      }
      this.#reject([invalid('spec.clusterIPs', spec.clusterIPs, `failed to allocate IP ${wanted}: ${error.message}`)]);
      throw error;
    }
  }

  /** For a new Service, all protocols of a port share one node port. */
  async #takeFirstPorts(): Promise<void> {
    const { spec } = this;
    const ports = spec.ports ?? [];
    const given = new Map<number, number>();
    for (const [i, entry] of ports.entries()) {
      if (!entry.nodePort && !this.#allocatesNodePorts()) continue;
      const before = given.get(entry.port);
      if (before !== undefined) {
        if (entry.nodePort && entry.nodePort !== before) await this.#takePort(i, entry.nodePort);
        else entry.nodePort = before;
        continue;
      }
      const wanted = ports.find(({ port, nodePort }) => port === entry.port && nodePort)?.nodePort;
      if (wanted) await this.#takePort(i, wanted);
      entry.nodePort = wanted ?? (await this.#takeAnyPort());
      given.set(entry.port, entry.nodePort);
    }
  }

  async #takeNewPorts(old: ServiceSpec): Promise<void> {
    const ours = new Set((hasNodePorts(old) ? (old.ports ?? []) : []).map(({ nodePort }) => nodePort));
    for (const [i, entry] of (this.spec.ports ?? []).entries()) {
      if (entry.nodePort) {
        if (!ours.has(entry.nodePort)) await this.#takePort(i, entry.nodePort);
        ours.add(entry.nodePort);
      } else if (this.#allocatesNodePorts()) {
        entry.nodePort = await this.#takeAnyPort();
      }
    }
  }

  #allocatesNodePorts(): boolean {
    return this.spec.type === 'NodePort' || this.spec.allocateLoadBalancerNodePorts !== false;
  }

  async #takePort(index: number, nodePort: number): Promise<void> {
    try {
      await this.pool.takePort(nodePort, this.reservations);
    } catch (error) {
      if (error instanceof AllocationError)
        this.#reject([invalid(`spec.ports[${index}].nodePort`, nodePort, error.message)]);
      throw error;
    }
  }

  async #takeAnyPort(what = 'a nodePort'): Promise<number> {
    try {
      return await this.pool.takeAnyPort(this.reservations);
    } catch (error) {
      throw error instanceof AllocationError
        ? new InternalError(`failed to allocate ${what}: ${error.message}`)
        : error;
    }
  }

  async #takeHealthPort(): Promise<void> {
    const { spec } = this;
    const wanted = spec.healthCheckNodePort;
    if (!wanted) {
      spec.healthCheckNodePort = await this.#takeAnyPort('a HealthCheck NodePort 0');
      return;
    }
    try {
      await this.pool.takePort(wanted, this.reservations);
    } catch (error) {
      if (!(error instanceof AllocationError)) throw error;
      throw new InternalError(`failed to allocate requested HealthCheck NodePort ${wanted}: ${error.message}`);
    }
  }
}
