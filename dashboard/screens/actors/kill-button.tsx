import type { ComponentProps, ReactElement } from 'react';
import type { FaultRequest, FaultResult, KillTarget } from '../../../schemas/chaos/faults-api.js';
import { ActionButton } from '../../actions/action-button.js';
import { request } from '../../api/request.js';
import { toast } from '../../ui/toast.js';
import { shellWord } from '../../../schemas/text/shell-word.js';

interface KillButtonProps extends Omit<ComponentProps<typeof ActionButton>, 'needs' | 'command' | 'run'> {
  readonly target: KillTarget;
  readonly selector: string;
}

const NEEDS = { verb: 'create', group: 'troupe.dev', resource: 'faults' };

export function KillButton({ target, selector, ...rest }: KillButtonProps): ReactElement {
  const kill = async (): Promise<void> => {
    const body: FaultRequest = { action: 'kill', target, selector };
    const { name } = await request<FaultResult>('/troupe/v1/faults', { method: 'POST', body });
    toast(`Killed ${name}`);
  };
  return (
    <ActionButton {...rest} needs={NEEDS} command={`troupe chaos kill ${target} ${shellWord(selector)}`} run={kill} />
  );
}
