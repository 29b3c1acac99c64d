import { type ReactElement, useState } from 'react';
import type { KubeObject } from '../../schemas/meta/object.js';
import { pathOf, type Target } from '../actions/target.js';
import { decodeBase64 } from '../data/base64-text.js';
import { useJson } from '../data/use-json.js';
import { Button } from '../ui/button.js';
import { CodeBlock, CopyButton } from '../ui/code.js';
import { ErrorNotice } from '../ui/states.js';
import { plural, Text } from '../ui/text.js';
import { Section } from './section.js';

const SHOWN_LENGTH_MAX = 4000;

const decodeAll = (data: Record<string, string> | undefined): [string, string | number][] =>
  Object.entries(data ?? {}).map(([key, value]) => [key, decodeBase64(value ?? '')]);

/** The entries of a ConfigMap or Secret. A Secret's values are fetched on request, and dropped when it changes. */
export function DataEntries({ target }: { target: Target }): ReactElement {
  const { kind, object } = target;
  const [revealedVersion, setRevealedVersion] = useState('');
  const isSecret = kind.type === 'secrets';
  const revealed = revealedVersion === object.metadata.resourceVersion;
  const secret = useJson<KubeObject>(revealed ? pathOf(target) : undefined);
  const entries = isSecret
    ? decodeAll(secret.data?.['data'])
    : [...Object.entries<string>(object['data'] ?? {}), ...decodeAll(object['binaryData'])];
  const toggle = isSecret && (
    <Button size="small" icon="eye" onClick={() => setRevealedVersion(revealed ? '' : object.metadata.resourceVersion)}>
      {revealed ? 'Hide values' : 'Reveal values'}
    </Button>
  );
  return (
    <Section title="Data" aside={toggle}>
      {secret.error && <ErrorNotice title="Could not read the Secret" error={secret.error} />}
      {entries.length === 0 && !secret.isLoading && !secret.error && (
        <p className="muted">{isSecret && !revealed ? 'The values are hidden.' : 'No entries.'}</p>
      )}
      {entries.map(([key, value]) => (
        <div key={key}>
          <div className="row">
            <code className="wrap">
              <Text>{key}</Text>
            </code>
            <span className="spacer" />
            {typeof value === 'string' && <CopyButton text={value} label={`Copy ${key}`} />}
          </div>
          {typeof value === 'number' ? (
            <p className="muted">{plural(value, 'byte')} of binary data</p>
          ) : (
            <CodeBlock>{value.length > SHOWN_LENGTH_MAX ? `${value.slice(0, SHOWN_LENGTH_MAX)}…` : value}</CodeBlock>
          )}
        </div>
      ))}
    </Section>
  );
}
