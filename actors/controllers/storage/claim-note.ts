/**
 * A built-in volume has a note about its claim in an annotation, because the claim and its namespace may be gone by the
 * time the volume is deleted.
 */
import type { IObjectMeta } from '../../../schemas/api/meta-v1.js';
import { CLAIM_DELETION, parseDeletionCause } from '../../../schemas/kinds/storage/deletion-reasons.js';
import { KEEP_DELETED } from '../../../schemas/kinds/storage/directory-volumes.js';
import type { DeletedClaim } from '../../../schemas/messages/deleted-volumes.js';
import { keyOfObject, type PersistentVolume, type PersistentVolumeClaim } from '../../../schemas/meta/object.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { unlessGone } from '../write-errors.js';
import { withAnnotations } from './volume-binding.js';
import { CLAIMS, VOLUMES } from './volume-views.js';

interface ClaimNote extends Pick<DeletedClaim, 'namespaceUid' | 'metadata'> {
  readonly uid: string;
  readonly isEphemeral?: boolean;
}

const CLAIM_NOTE = 'volume.troupe.dev/claim';
/** For each of labels, annotations and field managers. Agents keep the notes of their trash in memory. */
const PART_CHARACTERS_MAX = 8_192;
/** Annotations about the binding, which a new claim must not inherit. */
const OF_BINDING = /^((pv|volume|volume\.beta)\.kubernetes\.io\/|volume\.troupe\.dev\/undelete$)/;

/** Returns the annotation for the claim's volume. */
export function noteOf(claim: PersistentVolumeClaim, namespaceUid: string | undefined): Record<string, string> {
  const { uid, labels = {}, annotations = {} } = claim.metadata;
  const { managedFields = [] } = claim.metadata as IObjectMeta;
  const appliers = managedFields.filter(({ operation, subresource }) => operation === 'Apply' && !subresource);
  const metadata = {
    labels: Object.fromEntries(smallestOf(Object.entries(labels))),
    annotations: Object.fromEntries(smallestOf(Object.entries(annotations).filter(([key]) => !OF_BINDING.test(key)))),
    managedFields: smallestOf(appliers),
  };
  const note: ClaimNote = { uid, namespaceUid, metadata, ...(isEphemeral(claim) && { isEphemeral: true }) };
  return { [CLAIM_NOTE]: JSON.stringify(note) };
}

/** Keeps the note current, and adds it if it is missing or damaged. */
export async function updateNote(
  volume: PersistentVolume,
  claim: PersistentVolumeClaim,
  client: ResourceClient,
): Promise<void> {
  const read = await client.read(CLAIMS, keyOfObject(claim));
  if (read?.object.metadata.uid !== claim.metadata.uid) return;
  // Only the bytes include managedFields.
  const whole = JSON.parse(Buffer.from(read.bytes).toString()) as PersistentVolumeClaim;
  const note = noteOf(whole, readNote(volume)?.namespaceUid ?? (await readNamespaceUid(claim, client)));
  if (!withAnnotations(volume, note)) return;
  const { name, uid } = volume.metadata;
  await unlessGone(client.update<PersistentVolume>(VOLUMES, name, uid, (stored) => withAnnotations(stored, note)));
}

/** Undefined if the claim is gone, because the namespace may then be a later one of the same name. */
export async function readNamespaceUid(
  claim: PersistentVolumeClaim,
  client: ResourceClient,
): Promise<string | undefined> {
  const namespace = await client.read('namespaces', claim.metadata.namespace ?? '');
  const stored = await client.read(CLAIMS, keyOfObject(claim));
  return stored?.object.metadata.uid === claim.metadata.uid ? namespace?.object.metadata.uid : undefined;
}

/** Returns what the trash keeps about the volume's claim, or undefined if the volume is to be erased at once. */
export function detailsToKeep(volume: PersistentVolume): Partial<DeletedClaim> | undefined {
  const isErased = readNote(volume)?.isEphemeral || volume.metadata.annotations?.[KEEP_DELETED] === 'false';
  const cause = parseDeletionCause(volume.metadata.annotations?.[CLAIM_DELETION]);
  return isErased ? undefined : { ...detailsOf(volume), ...cause };
}

/** Returns what is needed to create the volume's claim again. */
export function detailsOf(volume: PersistentVolume): Partial<DeletedClaim> {
  const note = readNote(volume);
  const { storageClassName = '', accessModes, capacity } = volume.spec;
  const noted = { ...(note?.namespaceUid && { namespaceUid: note.namespaceUid }), metadata: note?.metadata ?? {} };
  return { ...noted, storageClassName, accessModes, capacity: capacity?.['storage'] };
}

/** Ignores a damaged note, and one about an earlier claim of the volume. */
function readNote({ metadata, spec }: PersistentVolume): ClaimNote | undefined {
  try {
    const note = JSON.parse(metadata.annotations?.[CLAIM_NOTE] ?? '') as ClaimNote;
    return note.uid === spec.claimRef?.uid ? note : undefined;
  } catch {
    return undefined;
  }
}

/** A generic ephemeral volume's claim is `<pod>-<volume>`. A pod may also own a StatefulSet's `<template>-<pod>`. */
export const isEphemeral = ({ metadata: { name, ownerReferences = [] } }: PersistentVolumeClaim): boolean =>
  ownerReferences.some(
    (owner) =>
      owner.kind === 'Pod' && owner.controller && name.startsWith(`${owner.name}-`) && !name.endsWith(`-${owner.name}`),
  );

/** Drops the largest items until the rest fits. */
function smallestOf<T>(items: readonly T[]): T[] {
  const sized = items.map((item) => ({ item, size: JSON.stringify(item).length })).sort((a, b) => a.size - b.size);
  let total = 0;
  return sized.filter(({ size }) => (total += size) <= PART_CHARACTERS_MAX).map(({ item }) => item);
}
