/** Compares existing EndpointSlices with the desired endpoints and returns the slices to write and delete. Pure. */
import type { EndpointSlice } from '../../../../schemas/kinds/networking/endpoint-slice.js';
import type { IpFamily } from '../../../../schemas/go/ip-address.js';
import { type FilledSlice, fillSlices } from './slice-group.js';
import type { Endpoint } from './slice-view.js';
import { portsKey, type TargetPort } from './target-ports.js';

/** Endpoints with the same ports and address type. */
export interface SliceGroup {
  readonly addressType: IpFamily;
  readonly ports: readonly TargetPort[];
  /** A group without endpoints gets one empty slice. */
  readonly endpoints: readonly Endpoint[];
}

export interface SliceContent extends SliceGroup {
  /** The existing slice to update, or undefined to create one. */
  readonly slice: EndpointSlice | undefined;
}

export interface SliceChanges {
  readonly written: readonly SliceContent[];
  readonly removed: readonly EndpointSlice[];
}

const keyOf = ({ addressType, ports }: Pick<EndpointSlice, 'addressType' | 'ports'>): string =>
  `${addressType} ${portsKey(ports ?? [])}`;

function filledOf({ endpoints }: SliceGroup, slices: readonly EndpointSlice[], max: number): readonly FilledSlice[] {
  if (endpoints.length > 0) return fillSlices(slices, endpoints, max);
  const [slice] = slices;
  return [{ slice, endpoints: [], isChanged: !slice || (slice.endpoints ?? []).length > 0 }];
}

/** Reuses a slice that would be deleted instead of creating one, so that nodes receive one change rather than two. */
function reuse(written: readonly SliceContent[], spare: EndpointSlice[]): SliceContent[] {
  return written.map((content) => {
    const index = content.slice ? -1 : spare.findIndex(({ addressType }) => addressType === content.addressType);
    return index < 0 ? content : { ...content, slice: spare.splice(index, 1)[0] };
  });
}

/** `isUpToDate` checks whether a slice has the desired metadata. `max` is the limit of endpoints per slice. */
export function nextSlices(
  existing: readonly EndpointSlice[],
  groups: readonly SliceGroup[],
  isUpToDate: (slice: EndpointSlice) => boolean,
  max: number,
): SliceChanges {
  const byKey = Map.groupBy(existing, keyOf);
  const stay = new Set<EndpointSlice>();
  const written: SliceContent[] = [];
  for (const group of groups) {
    const { addressType, ports } = group;
    const slices = byKey.get(keyOf({ addressType, ports: [...ports] })) ?? [];
    for (const { slice, endpoints, isChanged } of filledOf(group, slices, max)) {
      if (endpoints.length === 0 && group.endpoints.length > 0) continue;
      if (slice) stay.add(slice);
      if (isChanged || !slice || !isUpToDate(slice)) written.push({ slice, addressType, ports, endpoints });
    }
  }
  const spare = existing.filter((slice) => !stay.has(slice));
  return { written: reuse(written, spare), removed: spare };
}
