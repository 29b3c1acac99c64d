/** The security checks that the server can make, most severe first. */
import type { ReactElement } from 'react';
import type { Finding, Verdict } from '../../../schemas/findings/finding.js';
import { CommandLine } from '../../ui/code.js';
import { StatusIcon, type Tone } from '../../ui/status.js';
import { Text } from '../../ui/text.js';

const VERDICTS: Readonly<Record<Verdict, { readonly tone: Tone; readonly label: string }>> = {
  bad: { tone: 'error', label: 'Insecure' },
  look: { tone: 'warning', label: 'Review' },
  ok: { tone: 'ok', label: 'Passed' },
};
const ORDER = Object.keys(VERDICTS);

export function FindingRows({ findings }: { findings: readonly Finding[] }): ReactElement {
  return (
    <ul className="findings">
      {findings
        .toSorted((a, b) => ORDER.indexOf(a.verdict) - ORDER.indexOf(b.verdict))
        .map(({ verdict, about, says, mend: fix }) => (
          <li key={about}>
            <StatusIcon {...VERDICTS[verdict]} />
            <strong>
              <Text>{about}</Text>
            </strong>
            <div className="wrap">
              <div className={fix ? 'sentence' : 'sentence secondary'}>
                <Text>{says}</Text>
              </div>
              {fix && <Fix text={fix} />}
            </div>
          </li>
        ))}
    </ul>
  );
}

/** A binding's name may contain shell syntax, so only plain commands are offered for copying. */
function Fix({ text }: { text: string }): ReactElement {
  if (/^kubectl [\w ./:=-]+$/.test(text)) return <CommandLine command={text} />;
  return (
    <div className="muted">
      Fix:{' '}
      {text.split(/(--[a-z-]+ \S+)/).map((part, index) =>
        index % 2 === 1 ? (
          <code key={index}>
            <Text>{part}</Text>
          </code>
        ) : (
          <Text key={index}>{part}</Text>
        ),
      )}
    </div>
  );
}
