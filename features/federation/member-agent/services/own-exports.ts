/** This member's exports, each computed once per change of its objects. */
import { type ExportedService, serviceLimits } from '../../../../schemas/multicluster/multicluster-service.js';
import type { EndpointSlice } from '../../../../schemas/kinds/networking/endpoint-slice.js';
import { keyOf, type ObjectKey } from '../../../../schemas/meta/object.js';
import { type ClusterView, isImported } from './cluster-view.js';
import { type OwnExport, ownExportOf } from './exported-service.js';

const precedenceOf = ({ createdAt, namespace, name }: ExportedService) => `${createdAt} ${namespace} ${name}`;

/** Orders by the share of the record that a namespace would use with the export and its older ones. */
function inFairOrder(services: readonly ExportedService[]) {
  const shares = new Map<string, number>();
  const sized = services
    .toSorted((a, b) => (precedenceOf(a) < precedenceOf(b) ? -1 : 1))
    .map((service) => {
      const size = JSON.stringify(service).length + 1;
      const own = Math.max(size / serviceLimits.exportCharsMax, 1 / serviceLimits.exportsMax);
      const share = (shares.get(service.namespace) ?? 0) + own;
      shares.set(service.namespace, share);
      return { service, size, share };
    });
  return sized.sort((a, b) => a.share - b.share);
}

/** Valid only once the view is loaded. */
export class OwnExports {
  readonly #computed = new Map<ObjectKey, OwnExport>();
  #published: ReadonlyMap<ObjectKey, ExportedService> | undefined;

  constructor(private readonly view: ClusterView) {}

  /** Returns whether the Service is or was exported. */
  invalidate(key: ObjectKey): boolean {
    const isExport = this.#computed.delete(key) || this.view.exports.items.has(key);
    if (isExport) this.#published = undefined;
    return isExport;
  }

  get(key: ObjectKey): OwnExport | undefined {
    const { exports, services } = this.view;
    const object = exports.items.get(key);
    if (!object || object.metadata.deletionTimestamp) return undefined;
    if (!this.#computed.has(key))
      this.#computed.set(key, ownExportOf(object, services.items.get(key), this.slicesOf(key)));
    return this.#computed.get(key);
  }

  /** The slices of the local Service, without those of its import. */
  slicesOf(key: ObjectKey): EndpointSlice[] {
    return this.view.slices.in(key).filter((slice) => !isImported(slice) && slice.addressType !== 'FQDN');
  }

  /** The valid exports, as far as they fit into the member's record. */
  get published(): ReadonlyMap<ObjectKey, ExportedService> {
    if (this.#published) return this.#published;
    const valid = [...this.view.exports.items.keys()].flatMap((key) => this.get(key)?.service ?? []);
    const published = new Map<ObjectKey, ExportedService>();
    let chars = 1;
    for (const { service, size } of inFairOrder(valid)) {
      const next = chars + size;
      if (published.size === serviceLimits.exportsMax || next > serviceLimits.exportCharsMax) continue;
      published.set(keyOf(service.namespace, service.name), service);
      chars = next;
    }
    return (this.#published = published);
  }
}
