/** Records the kubelet's Events for the progress of a pod resize. */
import type { Container, Pod } from '../../schemas/meta/object.js';
import type { PodVerdict } from './pod-status.js';

type RecordEvent = (type: 'Normal' | 'Warning', reason: string, message: string) => void;

export class ResizeEvents {
  #reported = '';

  constructor(private readonly recordEvent: RecordEvent) {}

  /**
   * Called after every change. `pending` is why the resize cannot be applied yet; `progress` is set while it is being
   * applied.
   */
  update(
    pod: Pod,
    pending: PodVerdict | undefined,
    progress: { readonly reason?: string; readonly message?: string } | undefined,
  ): void {
    const { reason, message } = pending ?? progress ?? {};
    const stage = reason ?? (progress ? 'Started' : '');
    const state = `${stage} ${message ?? ''}`.trim();
    if (state === this.#reported) return;
    const hadBegun = /^(Started|Error)/.test(this.#reported);
    this.#reported = state;
    if (pending) this.recordEvent('Warning', `Resize${stage}`, textOf(pod, [], stage, message));
    else if (stage === 'Error')
      this.recordEvent('Warning', 'ResizeError', textOf(pod, pod.spec.containers, 'error', message));
    else if (progress) this.recordEvent('Normal', 'ResizeStarted', textOf(pod, pod.spec.containers, 'started'));
    else if (hadBegun) this.recordEvent('Normal', 'ResizeCompleted', textOf(pod, pod.spec.containers, 'completed'));
  }
}

function textOf({ metadata, spec }: Pod, containers: readonly Container[], what: string, error?: string): string {
  const all = (list: readonly Container[]) => list.map(({ name, resources = {} }) => ({ name, resources }));
  const { initContainers = [] } = spec;
  const summary = {
    ...(containers.length > 0 && initContainers.length > 0 && { initContainers: all(initContainers) }),
    ...(containers.length > 0 && { containers: all(containers) }),
    generation: metadata.generation ?? 1,
    ...(error && { error }),
  };
  return `Pod resize ${what}: ${JSON.stringify(summary)}`;
}
