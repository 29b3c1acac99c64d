/**
 * Helm applies and deletes whatever a release's records list, and anyone who may write Secrets can change them. So the
 * API server notes on each record who has written it.
 */
import type { KubeObject } from '../meta/object.js';
import { HELM_GROUP } from './helm-chart.js';

export interface Writer {
  readonly name: string;
  readonly groups: readonly string[];
}

/** The annotation. An update can only set it to `ACCEPT`, which makes them the only writer. */
export const HELM_WRITERS = `${HELM_GROUP}/writers`;
export const ACCEPT = 'accept';
export const RECORD_PREFIX = 'sh.helm.release.v1.';
/** Identifies the refusal in a Status, and in Helm's errors. */
export const UNTRUSTED = 'this release record is not trusted';
/** For a record and for a release. Each writer's permissions are compared at each read. */
export const WRITERS_MAX = 32;

/** A quarter of the limit on annotations. */
const TEXT_LENGTH_MAX = 65_536;
/** Stands for writers that cannot be noted or read, and has no permissions. */
export const UNKNOWN_WRITER: Writer = { name: 'system:anonymous', groups: [] };
const UNKNOWN: readonly Writer[] = [UNKNOWN_WRITER];

/** Helm finds records by name or by label, and ignores the Secret's type. */
export const isRecord = ({ metadata }: KubeObject): boolean =>
  (metadata.name || metadata.generateName)?.startsWith(RECORD_PREFIX) || metadata.labels?.['owner'] === 'helm';

/** Part of a refusal if the reader has all the writer's permissions. No name can imitate it, because names are quoted. */
export const weakerWriterNote = (writer: Writer): string => `, who has all those of ${JSON.stringify(writer)}`;

export const writersTextOf = (secret: KubeObject | undefined): string | undefined =>
  secret?.metadata.annotations?.[HELM_WRITERS];

/** Fails closed: anybody may have written a stored record that names no writer. */
export function parseWriters(text = '[]'): readonly Writer[] {
  try {
    const writers = (JSON.parse(text) as Writer[]).map(({ name, groups }) => ({ name, groups: [...groups] }));
    const isValid = writers.every(({ name, groups }) => [name, ...groups].every((word) => typeof word === 'string'));
    return isValid && writers.length > 0 ? writers : UNKNOWN;
  } catch {
    return UNKNOWN;
  }
}

export const distinctWriters = (writers: readonly Writer[]): Writer[] => [
  ...new Map(writers.map((writer) => [JSON.stringify(writer), writer])).values(),
];

export function formatWriters(writers: readonly Writer[]): string {
  const distinct = distinctWriters(writers);
  const text = JSON.stringify(distinct);
  return distinct.length > WRITERS_MAX || text.length > TEXT_LENGTH_MAX ? JSON.stringify(UNKNOWN) : text;
}

export function serviceAccountOf(user: Writer): { readonly namespace: string; readonly name: string } | undefined {
  const [, namespace, name] = /^system:serviceaccount:([^:]+):([^:]+)$/.exec(user.name) ?? [];
  return namespace && name ? { namespace, name } : undefined;
}
