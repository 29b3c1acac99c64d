/**
 * The requests that a CSI driver receives for a pod's volume: handles, paths, access modes, mount options, contexts and
 * secrets, and whether the driver or the node applies the fsGroup.
 */
import { nodeCapabilities } from '../../../../../node-agent/volumes/csi/csi-messages.js';
import { type Mounting, publishRequest, stageRequest } from '../../../../../node-agent/volumes/csi/csi-requests.js';
import {
  type CsiVolume,
  shouldApplyFsGroup,
  inlineVolume,
  persistentVolume,
  validateLifecycleMode,
} from '../../../../../node-agent/volumes/csi/csi-volume.js';
import { MountRecords } from '../../../../../node-agent/volumes/csi/mount-records.js';
import { StagedVolumes } from '../../../../../node-agent/volumes/csi/staged-volumes.js';
import { volumeContext } from '../../../../../node-agent/volumes/csi/volume-context.js';
import { writersOf } from '../../../../../node-agent/volumes/fs-group.js';
import { attachmentName } from '../../../../../schemas/kinds/storage/attachments.js';
import type { CsiDriverSpec, CsiVolumeInfo } from '../../../../../schemas/messages/csi-volumes.js';
import type { PersistentVolume, Pod, Volume } from '../../../../../schemas/meta/object.js';
import { type Mechanism, oneOf, type Pick, picksFor, someOf, sortedJson } from '../mechanism.js';

interface Question {
  readonly pod: Pod;
  readonly volume: Volume;
  readonly persistent?: PersistentVolume;
  readonly isReadOnly: boolean;
  readonly driver?: CsiDriverSpec;
  readonly metadata: Readonly<Record<string, string>>;
  readonly secrets: Readonly<Record<string, Readonly<Record<string, string>>>>;
  readonly can: readonly number[];
}

const DRIVER = 'disks.example.com';
const NODE = 'node-1';
const MODES = ['ReadWriteOnce', 'ReadOnlyMany', 'ReadWriteMany', 'ReadWriteOncePod'];
const records = new MountRecords('/');

const textsOf = (pick: Pick) =>
  Object.fromEntries(someOf(pick, ['a', 'tier', 'ä b']).map((key) => [key, oneOf(pick, ['', 'x', 'fast'])]));

/** As stored by the API, with defaults applied. */
const driverOf = (pick: Pick): CsiDriverSpec => ({
  attachRequired: pick(3) > 0,
  podInfoOnMount: pick(2) === 0,
  fsGroupPolicy: oneOf(pick, ['None', 'File', 'ReadWriteOnceWithFSType']),
  volumeLifecycleModes: oneOf(pick, [['Persistent'], ['Ephemeral'], ['Persistent', 'Ephemeral']]),
  tokenRequests: someOf(pick, ['vault', '', 'api']).map((audience) => ({ audience, expirationSeconds: 600 + pick(9) })),
  ...(pick(3) === 0 && { serviceAccountTokenInSecrets: pick(2) === 0 }),
});

function persistentOf(pick: Pick, name: string, fsType: object): PersistentVolume {
  const csi = {
    driver: DRIVER,
    volumeHandle: oneOf(pick, ['disk-1', 'zones/a/disks/ä', 'x'.repeat(200)]),
    ...fsType,
    ...(pick(3) === 0 && { readOnly: true }),
    ...(pick(2) === 0 && { volumeAttributes: textsOf(pick) }),
    ...(pick(2) === 0 && { nodeStageSecretRef: { name: 'stage', namespace: 'vault' } }),
    ...(pick(2) === 0 && { nodePublishSecretRef: { name: 'publish', namespace: 'vault' } }),
  };
  const accessModes = someOf(pick, MODES);
  const spec = {
    csi,
    ...(accessModes.length > 0 && { accessModes }),
    ...(pick(2) === 0 && { mountOptions: someOf(pick, ['ro', 'noatime', 'vers=4.1']) }),
  };
  return { metadata: { name }, spec } as PersistentVolume;
}

function ask(pick: Pick): Question {
  const fsType = oneOf(pick, [{}, { fsType: 'ext4' }, { fsType: 'xfs' }]);
  const fsGroup = oneOf(pick, [{}, { fsGroup: 0 }, { fsGroup: 2_000 }]);
  const isInline = pick(3) === 0;
  const csi = {
    driver: DRIVER,
    ...fsType,
    ...(pick(3) === 0 && { readOnly: true }),
    ...(pick(2) === 0 && { volumeAttributes: textsOf(pick) }),
    ...(pick(2) === 0 && { nodePublishSecretRef: { name: 'publish' } }),
  };
  const source = isInline ? { csi } : { persistentVolumeClaim: { claimName: 'disk' } };
  return {
    pod: {
      metadata: { name: 'db-0', namespace: 'shop', uid: `uid-${pick(1_000)}` },
      spec: { ...(pick(4) > 0 && { serviceAccountName: 'db' }), securityContext: fsGroup, containers: [] },
    } as unknown as Pod,
    volume: { name: oneOf(pick, ['data', 'scratch']), ...source } as Volume,
    ...(isInline ? {} : { persistent: persistentOf(pick, `pv-${pick(9)}`, fsType) }),
    isReadOnly: pick(4) === 0,
    ...(pick(5) > 0 && { driver: driverOf(pick) }),
    metadata: textsOf(pick),
    secrets: { stage: textsOf(pick), publish: textsOf(pick) },
    can: someOf(pick, Object.values(nodeCapabilities)),
  };
}

/** The volume info as the node-link sends it. */
function factsOf({ persistent, volume, driver, metadata, secrets }: Question): CsiVolumeInfo {
  const stage = persistent?.spec.csi?.nodeStageSecretRef;
  const publish = (persistent?.spec.csi ?? volume.csi)?.nodePublishSecretRef;
  const isAttached = persistent !== undefined && driver?.attachRequired !== false;
  return {
    ...(driver && { driver }),
    ...(isAttached && { attachment: { attached: true, metadata } }),
    secrets: { ...(stage ? { stage: secrets['stage'] } : {}), ...(publish ? { publish: secrets['publish'] } : {}) },
  };
}

const token = async (audience: string, seconds: number) => ({
  token: `for ${audience}`,
  expiresAtMs: Date.UTC(2026, 0, 1) + seconds * 1_000,
});

type Publish = ReturnType<typeof publishRequest>;
type Heard = Partial<Omit<Publish, 'capability'>> & {
  /** Block devices use different paths here. */
  readonly capability: {
    readonly mount?: { fsType: string; flags: readonly string[]; group?: string };
    readonly access: { mode: number };
  };
};

/** Converts a request to the format of `kubelet/volumes.go`. */
function heard({ stagingPath = '', capability, ...request }: Heard) {
  const { mount, access } = capability;
  return {
    Volume: request.volumeId,
    Staging: stagingPath,
    Target: request.targetPath ?? '',
    FsType: mount?.fsType,
    Group: mount?.group ?? '',
    Mode: access.mode,
    IsReadOnly: request.isReadOnly ?? false,
    Flags: mount?.flags.length ? mount.flags : null,
    ...Object.fromEntries(
      Object.entries({ Publish: request.publishContext, Secrets: request.secrets, Context: request.context }).map(
        ([name, texts = {}]) => [name, Object.keys(texts).length > 0 ? texts : null],
      ),
    ),
  };
}

async function answer(question: Question): Promise<string> {
  const {
    pod,
    volume: { csi, ...rest },
    persistent,
    isReadOnly,
  } = question;
  const volume: CsiVolume = csi ? inlineVolume(pod, { ...rest, csi }) : persistentVolume(persistent!, isReadOnly)!;
  const facts = factsOf(question);
  const answered = { IsRefused: true, IsGrouped: false, Attachment: '', Stage: null, Publish: null };
  if (validateLifecycleMode(volume, facts.driver)) return sortedJson(answered);
  const can = new Set(question.can);
  const group = writersOf(pod);
  const stagingPath = new StagedVolumes('/', '', records).pathOf({ stages: can.has(nodeCapabilities.stage) }, volume);
  const mounting: Mounting = { volume, info: facts, can, gid: group?.gid, stagingPath };
  const target = `${records.directoryOf(pod.metadata.uid, volume.name)}/mount`;
  const told = await volumeContext(pod, volume, facts, { token });
  return sortedJson({
    IsRefused: false,
    IsGrouped:
      group !== undefined &&
      !can.has(nodeCapabilities.setGroup) &&
      shouldApplyFsGroup(volume, facts.driver?.fsGroupPolicy),
    Attachment: facts.attachment ? attachmentName(persistent!.spec.csi!, NODE) : '',
    Stage: stagingPath === undefined ? null : heard(stageRequest(mounting)),
    Publish: heard(publishRequest(mounting, target, told)),
  });
}

export const driverVolumes: Mechanism<Question> = {
  name: 'driver-volumes',
  program: 'kubelet',
  cases: 3_000,
  ask(number) {
    return ask(picksFor(number, this.name));
  },
  answer,
};
