/** Whether backups run, where they go, and for how long they are kept. */
import type { ReactElement } from 'react';
import type { BackupPolicy, Retention } from '../../../schemas/backups/backup-policy.js';
import { messageInAdvice } from '../../../schemas/text/advice-text.js';
import { Age } from '../../ui/age.js';
import { Card } from '../../ui/card.js';
import { CommandLine } from '../../ui/code.js';
import { Facts } from '../../ui/facts.js';
import { Notice } from '../../ui/states.js';
import type { Tone } from '../../ui/status.js';
import { plural, Text } from '../../ui/text.js';

interface AdviceProps {
  readonly tone: Tone;
  readonly title: string;
  readonly text: string;
  readonly command: string;
}

export function Advice({ tone, title, text, command }: AdviceProps): ReactElement {
  return (
    <Notice tone={tone} title={<Text>{title}</Text>}>
      <p className="backups-sentence">
        <Text>{messageInAdvice(text)}</Text>
      </p>
      <div className="backups-command">
        <CommandLine command={command} />
      </div>
    </Notice>
  );
}

/** Null stands for backups that are not enabled. */
export function PolicyNotices({ policy }: { policy: BackupPolicy | null }): ReactElement {
  if (!policy)
    return (
      <Advice
        tone="warning"
        title="Backups are not enabled"
        text="If a disk fails, its data is lost. Choose a directory on another disk, an S3 bucket or an SFTP server, and keep the recovery file away from the cluster."
        command="troupe backup enable /mnt/nas/troupe --recovery-file troupe-recovery"
      />
    );
  const { failure, takenOver } = policy.status ?? {};
  if (takenOver)
    return (
      <Advice
        tone="error"
        title="Another cluster has taken over the target"
        text={`Backups have stopped, because ${takenOver.message.replace(/\.$/, '')}. A second copy of your applications may be running. Find out which copy has the current data, and shut the other one down.`}
        command="troupe backup list --all"
      />
    );
  return (
    <>
      {policy.spec.suspend && (
        <Advice
          tone="warning"
          title="Backups are suspended"
          text="Nothing new is backed up. Resume them, unless another cluster writes to the target."
          command="troupe backup resume"
        />
      )}
      {failure && (
        <Advice tone="error" title="The last backup failed" text={failure.message} command="troupe backup now" />
      )}
    </>
  );
}

const PERIODS = ['hourly', 'daily', 'weekly', 'monthly', 'yearly'] as const;

function describeRetention(keep: Retention): string {
  const periods = PERIODS.flatMap((period) => (keep[period] ? `${keep[period]} ${period}` : []));
  return [...(keep.last ? [`${keep.last} newest`] : []), ...periods].join(', ');
}

/** A shorter retention takes effect only after some days. */
function describeHeldRetention({ spec, status }: BackupPolicy): string {
  const { keep, shortening } = status?.retention ?? {};
  if (!keep || !shortening) return describeRetention(spec.keep);
  return `${describeRetention(keep)}; in ${plural(shortening.daysLeft, 'day')}, only ${describeRetention(spec.keep)}`;
}

export function PolicyCard({ policy }: { policy: BackupPolicy }): ReactElement {
  const { spec, status = {} } = policy;
  return (
    <Card title="Policy">
      <Facts
        items={[
          ['Last complete', status.lastSuccessTime ? <Age time={status.lastSuccessTime} ago /> : 'Never'],
          ['Target', spec.target],
          ['Schedule', `${spec.schedule} (${spec.timeZone ?? 'UTC'})`],
          ['Retention', describeHeldRetention(policy)],
        ]}
      />
    </Card>
  );
}
