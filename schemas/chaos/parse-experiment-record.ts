/** Reads the record of an experiment, which everyone who may write ConfigMaps can have changed. Pure. */
import {
  type CheckSpan,
  type ExperimentRecord,
  experimentRecordLimits,
  experimentResults,
  type RecordedCheck,
  type RecordedStep,
} from './experiment-record.js';

type Test = (value: unknown) => boolean;

const { stepsMax, spansMax, unrunActionsMax } = experimentRecordLimits;

const isText: Test = (value) => typeof value === 'string';
const isBoolean: Test = (value) => typeof value === 'boolean';
const isAmount: Test = (value) => typeof value === 'number' && value >= 0 && value <= Number.MAX_SAFE_INTEGER;
const isResult: Test = (value) => experimentResults.some((result) => result === value);

function optional(test: Test): Test {
  return (value) => value === undefined || test(value);
}

function listOf(test: Test, lengthMax: number): Test {
  return (value) => Array.isArray(value) && value.length <= lengthMax && value.every(test);
}

/** Further fields are allowed, because a later release may add some. */
function objectOf<T>(fields: Readonly<Record<keyof T, Test>>): Test {
  return (value) =>
    typeof value === 'object' &&
    value !== null &&
    Object.entries<Test>(fields).every(([name, test]) => test((value as Record<string, unknown>)[name]));
}

const isStep = objectOf<RecordedStep>({
  action: isText,
  atMs: isAmount,
  forMs: isAmount,
  target: optional(isText),
  error: optional(isText),
  recoveryMs: optional(isAmount),
});

const isSpan = objectOf<CheckSpan>({
  fromMs: isAmount,
  toMs: isAmount,
  failure: optional(isText),
  isMixed: optional(isBoolean),
});

const isCheck = objectOf<RecordedCheck>({
  name: isText,
  tolerateMs: isAmount,
  isBroken: isBoolean,
  spans: listOf(isSpan, spansMax),
});

const isRecord = objectOf<ExperimentRecord>({
  name: optional(isText),
  seed: Number.isFinite,
  writtenAtMs: optional(isAmount),
  elapsedMs: isAmount,
  faultsFromMs: optional(isAmount),
  faultsToMs: optional(isAmount),
  result: optional(isResult),
  reason: optional(isText),
  steps: listOf(isStep, stepsMax),
  omittedSteps: isAmount,
  unrunSteps: optional(isAmount),
  unrunActions: optional(listOf(isText, unrunActionsMax)),
  checks: listOf(isCheck, spansMax),
});

/** Returns undefined if the text is missing, malformed or beyond the limits. */
export function parseExperimentRecord(text: string | undefined): ExperimentRecord | undefined {
  const value = parseJson(text ?? '');
  if (!isRecord(value)) return undefined;
  const record = value as ExperimentRecord;
  return record.checks.flatMap(({ spans }) => spans).length <= spansMax ? record : undefined;
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
