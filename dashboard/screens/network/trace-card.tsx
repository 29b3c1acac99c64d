/** The form of a trace, and its steps. The question is in the URL, so a link repeats the trace. */
import { type ReactElement, type SyntheticEvent, useEffect, useId, useRef, useState } from 'react';
import { resources } from '../../data/resource.js';
import { type Permission, usePermission } from '../../data/use-permission.js';
import { useWindow } from '../../data/use-window.js';
import { useNamespaces } from '../../shell/namespaces.js';
import { useQueryParam } from '../../shell/url-state.js';
import { Age } from '../../ui/age.js';
import { Button } from '../../ui/button.js';
import { Card } from '../../ui/card.js';
import { CommandLine } from '../../ui/code.js';
import { Segmented, TextInput } from '../../ui/inputs.js';
import { Stack } from '../../ui/page.js';
import { ErrorNotice, Notice } from '../../ui/states.js';
import { StatusIcon } from '../../ui/status.js';
import { useStore } from '../../ui/store.js';
import { Text } from '../../ui/text.js';
import { traceFromOutside, traceFromPod, type TraceResult, type TraceStep } from './run-trace.js';
import { startTrace, traceRequests } from './start-trace.js';

const SOURCES = [
  { value: 'pod', label: 'From a pod' },
  { value: 'url', label: 'From outside' },
] as const;
const SUGGESTIONS_MAX = 20;
const STEP_NAMES: Readonly<Record<string, string>> = {
  name: 'DNS',
  rule: 'Node rules',
  answer: 'Probe',
  fault: 'Chaos fault',
  requests: 'Recent requests',
  egress: 'Egress policy',
  ingress: 'Ingress policy',
};

export const useUrlTracePermission = (): Permission =>
  usePermission([
    { verb: 'get', resource: 'nodes', subresource: 'edge' },
    { verb: 'list', resource: 'nodes' },
  ]);

export function TraceCard(): ReactElement {
  const [source, setSource] = useQueryParam('trace', 'pod');
  const [[from], [to], [url]] = [useQueryParam('from'), useQueryParam('to'), useQueryParam('url')];
  const [draft, setDraft] = useState({ from, to, url });
  const run = useStore(traceRequests);
  const [state, setState] = useState<{ result?: TraceResult; timeMs?: number; error?: unknown; isBusy?: boolean }>({});
  const output = useRef<HTMLDivElement>(null);
  const isUrl = source === 'url';
  const urlPermission = useUrlTracePermission();
  useEffect(() => setDraft({ from, to, url }), [from, to, url]);
  useEffect(() => {
    const isAsked = (isUrl ? url : to) !== '';
    setState({ isBusy: isAsked });
    if (!isAsked) return;
    output.current?.closest('section')?.scrollIntoView({ block: 'nearest' });
    let isCurrent = true;
    (isUrl ? traceFromOutside(url) : traceFromPod(from, to)).then(
      (result) => isCurrent && setState({ result, timeMs: Date.now() }),
      (error: unknown) => isCurrent && setState({ error }),
    );
    return () => void (isCurrent = false);
  }, [isUrl, from, to, url, run]);
  const submit = (event: SyntheticEvent): void => {
    event.preventDefault();
    startTrace(isUrl ? { url: draft.url.trim() } : { from: draft.from.trim(), to: draft.to.trim() });
  };
  return (
    <Card
      title="Trace a connection"
      actions={<Segmented label="Source of the connection" value={source} onChange={setSource} options={SOURCES} />}
    >
      <form className="trace-form" onSubmit={submit}>
        {isUrl ? (
          <TextInput
            showLabel
            required
            label="URL"
            placeholder="http://shop.example/api"
            value={draft.url}
            onChange={(text) => setDraft({ ...draft, url: text })}
          />
        ) : (
          <>
            <PodInput value={draft.from} onChange={(text) => setDraft({ ...draft, from: text })} />
            <TextInput
              showLabel
              required
              label="To Service"
              placeholder="name.namespace:port"
              value={draft.to}
              onChange={(text) => setDraft({ ...draft, to: text })}
            />
          </>
        )}
        <Button
          type="submit"
          variant="primary"
          busy={state.isBusy}
          disabledReason={isUrl ? urlPermission.reason : undefined}
        >
          Trace
        </Button>
      </form>
      <div ref={output} className="trace-output" aria-busy={state.isBusy}>
        {state.error !== undefined && <ErrorNotice title="The trace could not run" error={state.error} />}
        {state.result && <TraceSteps result={state.result} timeMs={state.timeMs!} />}
      </div>
    </Card>
  );
}

function PodInput({ value, onChange }: { value: string; onChange: (text: string) => void }): ReactElement {
  const id = useId();
  const [isFocused, setFocused] = useState(false);
  const query = {
    resource: resources.pods,
    namespaces: useNamespaces(),
    search: value.replace('/', ' '),
    limit: SUGGESTIONS_MAX,
  };
  const { data } = useWindow(isFocused ? query : undefined);
  return (
    <>
      <TextInput
        showLabel
        label="From pod"
        placeholder="namespace/name, or empty for any"
        list={id}
        value={value}
        onChange={onChange}
        onFocus={() => setFocused(true)}
        onBlur={() => setFocused(false)}
      />
      <datalist id={id}>
        {data?.rows.map(({ key }) => (
          <option key={key} value={key} />
        ))}
      </datalist>
    </>
  );
}

function TraceSteps({ result, timeMs }: { result: TraceResult; timeMs: number }): ReactElement {
  const { steps, outcome, tone, command } = result;
  return (
    <Stack gap={3}>
      <Notice tone={tone} title={<Text>{outcome}</Text>}>
        Traced <Age time={timeMs} ago />
      </Notice>
      <ol className="trace-steps" aria-label="Steps of the trace">
        {steps.map((step, index) => (
          <StepItem key={index} step={step} />
        ))}
      </ol>
      <CommandLine command={command} />
    </Stack>
  );
}

function StepItem({ step: { about, says, rules = [], remedy, isOpen } }: { step: TraceStep }): ReactElement {
  const [tone, label] = remedy
    ? (['error', 'Fails'] as const)
    : isOpen
      ? (['neutral', 'Not verified'] as const)
      : (['ok', 'Passes'] as const);
  return (
    <li>
      <StatusIcon tone={tone} label={label} />
      <strong>{STEP_NAMES[about] ?? about}</strong>
      <div className="wrap">
        <Text>{says}</Text>
        {rules.map((rule, index) => (
          <div key={index} className="muted small">
            <Text>{rule}</Text>
          </div>
        ))}
        {remedy && (
          <div className="trace-remedy">
            <strong>Fix:</strong> <Text>{remedy}</Text>
          </div>
        )}
      </div>
    </li>
  );
}
