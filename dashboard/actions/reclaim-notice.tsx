import type { ReactElement } from 'react';
import type { KubeObject } from '../../schemas/meta/object.js';
import { request } from '../api/request.js';
import { useLive } from '../data/live.js';
import { Notice } from '../ui/states.js';
import { Text } from '../ui/text.js';

const RETAINED = "The volume's reclaim policy is Retain, so its data is kept.";

/** The StorageClass does not tell, because the policy of a volume can be changed. */
async function describeEffect(object: KubeObject, signal: AbortSignal): Promise<string> {
  const { kind, spec } = object;
  if (kind !== 'PersistentVolume' && !spec.volumeName) return 'No volume is bound yet.';
  const path = `/api/v1/persistentvolumes/${encodeURIComponent(spec.volumeName)}`;
  const volume =
    kind === 'PersistentVolume' ? object : await request<KubeObject>(path, { signal }).catch(() => undefined);
  if (!volume) return "You cannot read the volume's reclaim policy. Unless it is Retain, the data is deleted too.";
  const policy: string = volume['spec'].persistentVolumeReclaimPolicy;
  return policy === 'Retain' ? RETAINED : `The volume's reclaim policy is ${policy}, so its data is deleted too.`;
}

/** What deleting these claims or volumes does to their data. */
export function ReclaimNotice({ objects }: { objects: readonly KubeObject[] }): ReactElement {
  const key = `reclaim ${objects.map(({ metadata }) => metadata.uid).join()}`;
  const { data } = useLive<string[]>(key, ({ publish, fail, signal }) => {
    Promise.all(objects.map((object) => describeEffect(object, signal))).then(publish, fail);
  });
  const byEffect = Map.groupBy(
    objects,
    (_, index) => data?.[index] ?? 'The data may be deleted too. Looking up the reclaim policy…',
  );
  return (
    <>
      {[...byEffect].map(([effect, own]) => (
        <Notice key={effect} tone={effect === RETAINED ? 'neutral' : 'warning'}>
          {byEffect.size > 1 && <Text>{`${own.map(({ metadata }) => metadata.name).join(', ')}: `}</Text>}
          {effect}
        </Notice>
      ))}
    </>
  );
}
