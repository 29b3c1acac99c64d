/** Adds the largest claims to the problems that a full disk causes. Pure. */
import { DISK_FULL } from '../../../runtime/snapshots/snapshot-store.js';
import { keyOfObject } from '../../../schemas/meta/object.js';
import { formatBytes } from '../../../schemas/text/format-bytes.js';
import type { Report } from './group-findings.js';
import type { MeasuredClaim } from './size-findings.js';

const NAMED_MAX = 3;

const isRefusedByStore = ({ finding, event = '' }: Report): boolean =>
  finding.reason === 'CreateFailed' && `${finding.cause} ${event}`.includes(DISK_FULL);

/**
 * `pressed` are the nodes under disk pressure. A problem of a namespace names only that namespace's claims, because its
 * alert goes to that namespace's receivers, regardless of the requester.
 */
export function nameLargestClaims(
  report: Report,
  claims: readonly MeasuredClaim[],
  pressed: ReadonlySet<string>,
): Report {
  const { finding, object } = report;
  const nodes = findFullNodes(report, claims, pressed);
  if (!nodes) return report;
  const largest = claims
    .filter(
      ({ node, claim }) =>
        nodes.has(node) && (object.namespace ?? claim.metadata.namespace) === claim.metadata.namespace,
    )
    .sort((a, b) => b.used.bytes - a.used.bytes)
    .slice(0, NAMED_MAX)
    .map(({ claim: { metadata }, used }) => `${metadata.namespace}/${metadata.name} (${formatBytes(used.bytes)})`);
  const whose = object.namespace ? "This namespace's largest claims there" : 'Its largest claims';
  const list = largest.length > 0 ? ` ${whose}: ${largest.join(', ')}.` : '';
  if (!object.namespace) return { ...report, finding: { ...finding, cause: finding.cause + list } };
  return { ...report, finding: { ...finding, advice: adviceOf(report, [...nodes]) + list } };
}

function adviceOf(report: Report, nodes: readonly string[]): string {
  if (isRefusedByStore(report)) return "Free space on the control plane's disk, which claims may share.";
  return `Free disk space on node ${nodes.join(', ')}. It accepts pods again five minutes later.`;
}

/** Undefined if the problem has another cause. */
function findFullNodes(
  report: Report,
  claims: readonly MeasuredClaim[],
  pressed: ReadonlySet<string>,
): ReadonlySet<string> | undefined {
  const { fullNode, taintedClaims } = report.finding;
  if (fullNode) return new Set([fullNode]);
  // A store that is full cannot record the node's condition either.
  if (isRefusedByStore(report)) return pressed.size > 0 ? pressed : new Set(claims.map(({ node }) => node));
  const nodes = claims
    .filter(({ node, claim }) => pressed.has(node) && taintedClaims?.includes(keyOfObject(claim)))
    .map(({ node }) => node);
  return nodes.length > 0 ? new Set(nodes) : undefined;
}
