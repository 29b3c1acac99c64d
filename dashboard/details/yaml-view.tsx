import { type ReactElement, useMemo } from 'react';
import { yamlText } from '../../schemas/openapi/yaml-text.js';
import { kubectl } from '../actions/kubectl.js';
import { argumentOf, type Target } from '../actions/target.js';
import { CommandLine, CopyButton } from '../ui/code.js';
import { visibleText } from '../ui/text.js';
import { withoutLastApplied } from './last-applied.js';

/** A longer text is shown without colours, as one element. */
const COLORED_LINES_MAX = 3000;

function Line({ text }: { text: string }): ReactElement {
  const [, indent = '', key = '', rest = text] = /^([ -]*)([\w./][\w./-]*)(:(?: .*|$))/.exec(text) ?? [];
  return (
    <>
      {indent}
      <span className="link">{key}</span>
      {`${rest}\n`}
    </>
  );
}

export function YamlView({ target }: { target: Target }): ReactElement {
  const { kind, object } = target;
  const text = useMemo(() => {
    const { apiVersion: _, kind: __, ...rest } = withoutLastApplied(object);
    const note = kind.type === 'secrets' ? '# The values are hidden. The summary can reveal them.\n' : '';
    return yamlText({ apiVersion: kind.apiVersion, kind: kind.kind, ...rest }) + note;
  }, [kind, object]);
  const shown = visibleText(text);
  const lines = shown.trimEnd().split('\n');
  return (
    <div className="details-section">
      <CommandLine command={kubectl(['get', argumentOf(target), '-o', 'yaml'], object.metadata.namespace)} />
      <div className="details-yaml">
        <CopyButton text={text} label="Copy YAML" />
        <pre>
          {lines.length > COLORED_LINES_MAX ? shown : lines.map((line, index) => <Line key={index} text={line} />)}
        </pre>
      </div>
    </div>
  );
}
