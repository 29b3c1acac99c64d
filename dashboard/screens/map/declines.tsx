/** The nodes that decline a pod, grouped by their reasons, each with what would have to change. */
import type { ReactElement } from 'react';
import type { Hurdle, HypotheticalAuction } from '../../../schemas/messages/placement.js';
import { isPinnedToOtherNode } from '../../../schemas/meta/node-hurdles.js';
import { namesText, remedyText } from '../../../schemas/placement/remedies.js';
import { Badge } from '../../ui/status.js';
import { plural, Text } from '../../ui/text.js';

function describeHurdle({ kind, what }: Hurdle): string {
  switch (kind) {
    case 'cordon':
      return 'Cordoned';
    case 'taint':
      return `Taint ${what}`;
    case 'label':
      return 'Labels do not match';
    case 'port':
      return `Host port ${what} in use`;
    case 'resource':
      return what === 'pods' ? 'Too many pods' : `Insufficient ${what}`;
    case 'rule':
      return what;
  }
}

export function Declines({ now: { nodes, fitting, obstacles } }: { now: HypotheticalAuction }): ReactElement {
  const unlisted = nodes - fitting - obstacles.reduce((sum, obstacle) => sum + obstacle.nodes, 0);
  return (
    <div className="auction-part">
      <h3>{plural(nodes - fitting, 'node declines', 'nodes decline')}</h3>
      {fitting === 0 && obstacles.length > 1 && <p className="muted small">Fixing any one row is enough.</p>}
      <ul className="auction-rows" aria-label="Reasons for declining">
        {obstacles.map((obstacle, index) => {
          const isPinned = obstacle.hurdles.some(isPinnedToOtherNode);
          return (
            <li key={index}>
              <Badge tone={fitting === 0 && !isPinned ? 'warning' : 'neutral'}>{plural(obstacle.nodes, 'node')}</Badge>
              <div>
                <Text>
                  {isPinned ? 'The pod is pinned to another node' : obstacle.hurdles.map(describeHurdle).join(', ')}
                </Text>
                <div className="muted small">
                  <Text>{namesText(obstacle)}</Text>
                </div>
                {!isPinned && (
                  <div className="secondary small">
                    Needed: <Text>{remedyText(obstacle)}</Text>
                  </div>
                )}
              </div>
            </li>
          );
        })}
      </ul>
      {unlisted > 0 && <p className="muted small">And {plural(unlisted, 'node')} for other reasons.</p>}
    </div>
  );
}
