/** The response of `GET /troupe/v1/machines`, and the rows of `troupe machines`. It contains no keys or settings. */
import type { Loss } from './fleet-health.js';
import type { PublicEndpoint } from './public-endpoint.js';

export interface MachineSummary {
  readonly name: string;
  /** `pods` is a worker. */
  readonly role: 'control' | 'non-voting' | 'pods';
  readonly address: string;
  /** The state of the machine's Node. */
  readonly node: 'Ready' | 'NotReady' | '<none>';
  readonly version: string;
  /** Set if the control plane no longer supports that version. */
  readonly isOutdated?: true;
  /** When the machine joined, in RFC 3339 format. */
  readonly since: string;
  readonly site?: string | undefined;
  readonly publicEndpoint?: PublicEndpoint | undefined;
  /** The number of host processes of a non-voting control-plane node. */
  readonly hosts?: number | undefined;
  /** What switching the machine off would do to the API. Absent if the cluster publishes no verdict. */
  readonly loss?: Loss | undefined;
}

/** Empty unless the cluster was created by `troupe init`. */
export interface MachineList {
  readonly machines: readonly MachineSummary[];
}
