import type { ReactElement } from 'react';
import { reconnectNow, useConnection } from '../api/connection.js';
import { Age } from '../ui/age.js';
import { Button } from '../ui/button.js';
import { Status, StatusIcon } from '../ui/status.js';

const LOOKS = {
  connected: ['ok', 'Live'],
  connecting: ['progress', 'Connecting'],
  disconnected: ['warning', 'Offline'],
} as const;

export function ConnectionIndicator(): ReactElement {
  const [tone, word] = LOOKS[useConnection().phase];
  return (
    <span className="connection wide-only" role="status" aria-label="Connection">
      <Status tone={tone}>{word}</Status>
    </span>
  );
}

export function DisconnectedBanner(): ReactElement | null {
  const { phase, sinceMs } = useConnection();
  if (phase !== 'disconnected') return null;
  return (
    <section className="banner" aria-label="Disconnected">
      <StatusIcon tone="warning" />
      <span>
        <strong>Disconnected.</strong> This data is <Age time={sinceMs} /> old. Reconnecting…
      </span>
      <Button size="small" onClick={reconnectNow}>
        Retry now
      </Button>
    </section>
  );
}
