import { type ReactElement, useState } from 'react';
import type { HorizontalPodAutoscaler } from '../../schemas/meta/object.js';
import { request } from '../api/request.js';
import { useJson } from '../data/use-json.js';
import { useList } from '../data/use-list.js';
import type { ObjectRef } from '../shell/details.js';
import { Dialog } from '../ui/dialog.js';
import { TextInput } from '../ui/inputs.js';
import { ErrorState, Loading, Notice } from '../ui/states.js';
import { plural, Text } from '../ui/text.js';
import { toast } from '../ui/toast.js';
import { ConfirmDialog } from './confirm-dialog.js';
import { kubectl } from './kubectl.js';
import { argumentOf, FIELD_MANAGER, pathOf, useTarget } from './target.js';

const AUTOSCALERS = { group: 'autoscaling', version: 'v2', plural: 'horizontalpodautoscalers' };

export function ScaleDialog({ target: ref, onClose }: { target: ObjectRef; onClose: () => void }): ReactElement {
  const { data: target, error } = useTarget(ref);
  const scale = useJson<{ spec: { replicas?: number } }>(target && pathOf(target, 'scale'));
  const autoscalers = useList<HorizontalPodAutoscaler>(AUTOSCALERS, { namespace: ref.namespace });
  const [typed, setTyped] = useState<string>();
  const title = `Scale ${ref.name}`;
  const failure = error ?? scale.error;
  if (!target || !scale.data)
    return (
      <Dialog title={title} onClose={onClose}>
        {failure ? <ErrorState error={failure} /> : <Loading />}
      </Dialog>
    );

  const current = scale.data.spec.replicas ?? 0;
  const text = typed ?? String(current);
  const replicas = /^\d{1,9}$/.test(text) ? Number(text) : undefined;
  const autoscaler = autoscalers.data?.items.find(
    ({ spec }) => spec?.scaleTargetRef.name === ref.name && spec.scaleTargetRef.kind === target.kind.kind,
  );
  const run = async (): Promise<void> => {
    await request(`${pathOf(target, 'scale')}?fieldManager=${FIELD_MANAGER}`, {
      method: 'PATCH',
      body: { spec: { replicas } },
    });
    toast(`Scaled ${ref.name} to ${plural(replicas!, 'replica')}`);
  };
  return (
    <ConfirmDialog
      title={title}
      label="Scale"
      disabledReason={replicas === undefined ? 'Enter a whole number, 0 or more.' : undefined}
      command={kubectl(['scale', argumentOf(target), `--replicas=${replicas ?? 'N'}`], ref.namespace)}
      run={run}
      onClose={onClose}
    >
      <TextInput
        label={`Replicas (now ${current})`}
        showLabel
        type="number"
        min={0}
        style={{ width: 120 }}
        value={text}
        onChange={setTyped}
        onFocus={({ target: input }) => input.select()}
        data-autofocus
      />
      {replicas === 0 && current > 0 && <Notice tone="warning">With no replicas, all pods stop.</Notice>}
      {autoscaler && (
        <Notice tone="warning">
          The HorizontalPodAutoscaler <Text>{autoscaler.metadata.name}</Text> also sets this number, and may change it
          again.
        </Notice>
      )}
    </ConfirmDialog>
  );
}
