/** Applies what a node knows of pods to the endpoints of one EndpointSlice. Pure. */
import type { EndpointItem, EndpointSliceItem } from '../../schemas/messages/service-feeds.js';
import type { PodReport } from '../../schemas/sites/neighbors.js';

/** What overrides the feed for the endpoints of one node. */
export interface Correction {
  readonly node: string;
  /** The endpoints of the API have this address, and no node name. */
  readonly machine: string | undefined;
  /** What the node's agent has reported, and whether the node has no other pods. */
  readonly pods: readonly PodReport[];
  readonly isComplete: boolean;
  /** What probes have found, which may be wrong. */
  readonly isLost: boolean;
  readonly gone: readonly string[];
  readonly answering: readonly string[];
  readonly lastResorts: readonly string[];
}

export interface SliceContext {
  /** By node name and by machine address. */
  readonly corrections: ReadonlyMap<string, Correction>;
  isHeadless(service: string): boolean;
  publishesUnready(service: string): boolean;
  isPodAddress(address: string): boolean;
}

/** These functions return their argument if they change nothing. */
export function withReports(slice: EndpointSliceItem, context: SliceContext): EndpointSliceItem {
  return mapEnds(slice, context, (end, { pods, isComplete, answering }, isHeadless) => {
    const [address = ''] = end.addresses;
    // A terminated pod's address may have been given to another pod.
    const own = pods.filter(({ addresses }) => addresses.includes(address));
    if (answering.includes(address)) return withReadiness(end, true, isHeadless);
    if (own.length === 0 && !(isComplete && context.isPodAddress(address))) return end;
    const isReady = own.some(({ state }) => state === 'ready');
    const isPublished = context.publishesUnready(slice.service) && own.some(({ state }) => state === 'unready');
    return withReadiness(end, isReady, (isHeadless || isPublished) && !own.some(({ isSpare }) => isSpare));
  });
}

export function withoutLost(slice: EndpointSliceItem, context: SliceContext): EndpointSliceItem {
  return mapEnds(slice, context, (end, { isLost, gone }, isHeadless) => {
    const isWithdrawn = (end.ready || end.serving) && (isLost || gone.includes(end.addresses[0] ?? ''));
    // The peers of a StatefulSet's pod must still be able to resolve its name.
    return isWithdrawn && !(isHeadless && end.hostname) ? { ...end, ready: false, serving: undefined } : end;
  });
}

export function withLastResorts(slice: EndpointSliceItem, context: SliceContext): EndpointSliceItem {
  return mapEnds(slice, context, (end, { lastResorts }, isHeadless) =>
    lastResorts.includes(end.addresses[0] ?? '') ? withReadiness(end, true, isHeadless) : end,
  );
}

function mapEnds(
  slice: EndpointSliceItem,
  context: SliceContext,
  correct: (end: EndpointItem, correction: Correction, isHeadless: boolean) => EndpointItem,
): EndpointSliceItem {
  const ends = slice.ends.map((end) => {
    const correction = context.corrections.get(end.node ?? end.addresses[0] ?? '');
    return correction ? correct(end, correction, context.isHeadless(slice.service)) : end;
  });
  return ends.every((end, i) => end === slice.ends[i]) ? slice : { ...slice, ends };
}

/**
 * `isKept`: the endpoint stays while its pod is unready, as in a headless Service, through which peers find each other.
 * One that is ready but not serving stays too, because its Service must set `publishNotReadyAddresses`.
 */
function withReadiness(end: EndpointItem, isReady: boolean, isKept: boolean): EndpointItem {
  const { ready, serving = ready, ...rest } = end;
  if (isReady === serving || (ready && (isKept || !serving))) return end;
  return { ...rest, ready: isReady && !end.terminating, ...(isReady && end.terminating && { serving: true }) };
}
