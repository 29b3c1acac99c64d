import { type ReactElement, useState } from 'react';
import type { HorizontalPodAutoscaler } from '../../schemas/meta/object.js';
import { useJson } from '../data/use-json.js';
import { useList } from '../data/use-list.js';
import { Dialog } from '../ui/dialog.js';
import { TextInput } from '../ui/inputs.js';
import { ErrorState, Loading, Notice } from '../ui/states.js';
import { plural, Text } from '../ui/text.js';
import { toast } from '../ui/toast.js';
import { patchSpec } from './change-object.js';
import { ConfirmDialog } from './confirm-dialog.js';
import { HelmNotice } from './helm-notice.js';
import { kubectl } from './kubectl.js';
import { argumentOf, pathOf, refOfTarget, type Target } from './target.js';

const AUTOSCALERS = { group: 'autoscaling', version: 'v2', plural: 'horizontalpodautoscalers' };

export function ScaleDialog({ target, onClose }: { target: Target; onClose: () => void }): ReactElement {
  const ref = refOfTarget(target);
  const scale = useJson<{ spec: { replicas?: number } }>(pathOf(target, 'scale'));
  const autoscalers = useList<HorizontalPodAutoscaler>(AUTOSCALERS, { namespace: ref.namespace });
  const [typed, setTyped] = useState<string>();
  const title = `Scale ${ref.name}`;
  if (!scale.data)
    return (
      <Dialog title={title} onClose={onClose}>
        {scale.error ? <ErrorState error={scale.error} /> : <Loading />}
      </Dialog>
    );

  const current = scale.data.spec.replicas ?? 0;
  const text = typed ?? String(current);
  const replicas = /^\d{1,9}$/.test(text) ? Number(text) : undefined;
  const autoscaler = autoscalers.data?.items.find(
    ({ spec }) => spec?.scaleTargetRef.name === ref.name && spec.scaleTargetRef.kind === target.kind.kind,
  );
  const run = async (): Promise<void> => {
    await patchSpec(target.kind, target.object.metadata, { replicas }, 'scale');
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
      <HelmNotice object={target.object} onLeave={onClose}>
        Change the release's values instead
      </HelmNotice>
      {autoscaler && (
        <Notice tone="warning">
          The HorizontalPodAutoscaler <Text>{autoscaler.metadata.name}</Text> also sets this number, and may change it
          again.
        </Notice>
      )}
    </ConfirmDialog>
  );
}
