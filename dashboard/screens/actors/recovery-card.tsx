import type { ReactElement } from 'react';
import type { HostTransition } from '../../../schemas/chaos/actors-api.js';
import { Age } from '../../ui/age.js';
import { Card } from '../../ui/card.js';
import { Empty } from '../../ui/states.js';
import { StatusIcon, type Tone } from '../../ui/status.js';
import { plural, Text } from '../../ui/text.js';
import { isAgent } from './agents.js';
import { type Episode, groupEpisodes } from './episodes.js';
import { ReadyPods } from './ready-pods.js';

const EPISODES_MAX = 6;
const STEPS: Record<HostTransition['event'], readonly [Tone, string]> = {
  killed: ['neutral', 'Killed'],
  failed: ['error', 'Failed'],
  restarted: ['ok', 'Started again'],
  resumed: ['ok', 'First message'],
  lost: ['warning', 'Lost'],
  left: ['warning', 'Left the cluster'],
  claimed: ['ok', 'Claimed'],
};

interface RecoveryCardProps {
  readonly transitions: readonly HostTransition[];
  readonly showsHosts: boolean;
}

export function RecoveryCard({ transitions, showsHosts }: RecoveryCardProps): ReactElement {
  const episodes = groupEpisodes(transitions);
  const faults = episodes.filter(([{ event }]) => event !== 'claimed');
  return (
    <Card title="Recovery" flush className="actors-recovery">
      <ReadyPods faultTimesMs={faults.map(([{ timeMs }]) => timeMs)} />
      <div role="log" aria-label="Failures and recoveries">
        {episodes.slice(0, EPISODES_MAX).map((episode) => (
          <EpisodeEntry key={`${episode[0].host} ${episode[0].sequence}`} episode={episode} showsHost={showsHosts} />
        ))}
      </div>
      {episodes.length === 0 && (
        <Empty icon="actors" title="No actor has failed">
          Kill an actor to see each step of its recovery here. Your pods keep running.
        </Empty>
      )}
    </Card>
  );
}

function EpisodeEntry({ episode, showsHost }: { episode: Episode; showsHost: boolean }): ReactElement {
  const [{ subject, count, host, timeMs, event }] = episode;
  const isDown = episode.length === 1 && (event === 'killed' || event === 'failed');
  return (
    <div className="actors-episode">
      <div className="actors-line">
        <strong className="wrap">
          <Text>{count > 1 ? plural(count, 'shard') : subject}</Text>
        </strong>
        <span className="muted small" aria-live="off">
          {showsHost && event !== 'left' && <Text>{`${host} · `}</Text>}
          <Age time={timeMs} ago />
        </span>
      </div>
      <ol className="actors-steps">
        {episode.map((step, index) => (
          <li key={step.sequence} className="actors-line">
            <StatusIcon tone={STEPS[step.event][0]} />
            <span className="wrap">
              {STEPS[step.event][1]}
              {step.detail && (
                <span className="muted">
                  <Text>{`: ${step.detail}`}</Text>
                </span>
              )}
            </span>
            {index > 0 && <span className="muted small numeric">+{formatDelay(step.timeMs - timeMs)}</span>}
          </li>
        ))}
        {isDown && (
          <li className="actors-line">
            <StatusIcon tone="progress" />
            <span className="muted">
              {isAgent(subject) ? 'Starts again by itself' : 'Starts again with its next message'}
            </span>
          </li>
        )}
      </ol>
    </div>
  );
}

const formatDelay = (ms: number): string => (ms < 1_000 ? `${Math.round(ms)} ms` : `${(ms / 1_000).toFixed(1)} s`);
