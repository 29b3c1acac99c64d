import type { ReactElement } from 'react';
import { Dialog } from '../ui/dialog.js';
import { Checkbox } from '../ui/inputs.js';
import { Grid } from '../ui/page.js';
import { useStore } from '../ui/store.js';
import { activeShortcuts, type Shortcut, singleKeysPreference } from './shortcuts.js';

const PALETTE = { key: 'Ctrl K', description: 'Search and run commands, also from a text field' };

export function Help({ onClose }: { onClose: () => void }): ReactElement {
  const enabled = useStore(singleKeysPreference) === 'on';
  const { screens = [], others = [] } = Object.groupBy(activeShortcuts(), ({ key }) =>
    key.startsWith('g ') ? 'screens' : 'others',
  );
  return (
    <Dialog title="Keyboard shortcuts" size="wide" onClose={onClose}>
      <Grid min={280}>
        <Keys title="On this screen" shortcuts={[PALETTE, ...others]} />
        <Keys title="Go to" shortcuts={screens} />
      </Grid>
      <Checkbox
        label="Use single-key shortcuts"
        value={enabled}
        onChange={(value) => singleKeysPreference.set(value ? 'on' : 'off')}
      />
    </Dialog>
  );
}

function Keys({ title, shortcuts }: { title: string; shortcuts: readonly Omit<Shortcut, 'run'>[] }): ReactElement {
  return (
    <div className="keys">
      <h3>{title}</h3>
      <dl>
        {shortcuts.map(({ key, description }) => (
          <div key={key}>
            <dt>{description}</dt>
            <dd>
              {key.split(' ').map((part, index) => (
                <kbd key={index}>{part}</kbd>
              ))}
            </dd>
          </div>
        ))}
      </dl>
    </div>
  );
}
