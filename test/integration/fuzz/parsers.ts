/** The parsers that Troupe implements itself, with valid samples. */
import { globSync, readFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import { loadProject } from '../../../compose/load/load-project.js';
import { ComposeError } from '../../../compose/project.js';
import { tarArchive } from '../../../node-agent/containers/tar-archive.js';
import { type DnsQuery, readQuery } from '../../../node-agent/dns/query.js';
import { fitted } from '../../../node-agent/dns/reply.js';
import { questionOf } from '../../../node-agent/dns/upstream-query.js';
import { FrameParser } from '../../../runtime/spdy/frame-parser.js';
import { dataFrame, pingFrame, SpdyProtocolError, synReplyFrame } from '../../../runtime/spdy/frames.js';
import { HeaderBlockReader, HeaderBlockWriter } from '../../../runtime/spdy/header-block.js';
import { compileExpression } from '../../../schemas/cel/compile-expression.js';
import { Pattern } from '../../../schemas/cel/regex/pattern.js';
import { PatternError } from '../../../schemas/cel/regex/syntax.js';
import { Meter } from '../../../schemas/cel/values/meter.js';
import { builtInType } from '../../../schemas/encoding/body-type.js';
import { readProtobuf } from '../../../schemas/encoding/protobuf/read-body.js';
import { readDocuments } from '../../../schemas/encoding/yaml/read-documents.js';
import { YamlSyntaxError } from '../../../schemas/encoding/yaml/yaml-error.js';
import { BadRequestError } from '../../../schemas/errors.js';
import { findCsrError, pemBlocks } from '../../../schemas/kinds/access/certificate-request.js';
import { requestedCertificate } from '../../../schemas/kinds/access/requested-certificate.js';
import { readArchive } from '../../../features/helm/runner/read-archive.js';
import { kubectlBodies } from '../../harness/fixtures/kubectl-bodies.js';
import type { Parser } from './fuzz.js';

const filesOf = (pattern: string) =>
  globSync(pattern)
    .sort()
    .map((file) => readFileSync(file, 'utf8'));
const hex = (text: string) => Buffer.from(text, 'hex');

/** The strings that start the rows of a unit test's tables. */
const casesOf = (pattern: string) =>
  filesOf(pattern).flatMap((text) =>
    Array.from(text.matchAll(/^ +\[?(['"])(.+?)\1[:,]/gm), ([, , source]) => source!.replaceAll('\\\\', '\\')),
  );

const [question, edns] = [questionOf('web.shop.svc.cluster.local', 1), hex('00002904d0000080000000')];
const query = Buffer.concat([hex('123401000001000000000001'), question, edns]);
const answer = Buffer.concat([
  hex('123481800001000200000001'),
  question,
  hex('c00c000100010000001e00040a000001'.repeat(2)),
  edns,
]);
const headers = new HeaderBlockWriter().write(new Map([['streamtype', 'stdin']]));

export const parsers: Readonly<Record<string, Parser>> = {
  YAML: {
    samples: [
      ...filesOf('deploy/examples/*.yaml'),
      '%YAML 1.1\n---\na: &x {b: [1, 0x1f, 1_0.5e3, ~, "\\u00e9\\n"], ? c : !!str 2}\nd:\n  <<: *x\n  e: |+2\n    t\n  f: >-\n    u\n  g: !!binary aGk=\n...\n',
    ],
    parse: (input) => readDocuments(input),
    refusal: YamlSyntaxError,
  },
  CEL: {
    samples: casesOf('test/unit/schemas/cel/{library,expressions}.test.ts'),
    parse(input) {
      const compiled = compileExpression(input.toString(), new Map());
      if ('errors' in compiled) return compiled.errors;
      const result = compiled.expression.evaluate([], 1e6);
      return 'failure' in result && result.failure;
    },
  },
  pattern: {
    samples: casesOf('test/unit/schemas/cel/regex/pattern.test.ts'),
    parse(input) {
      const [pattern, text] = [Pattern.of(input.toString()), 'aab Straße 12\n😀'];
      return [pattern.test(text), pattern.find(text, 10, new Meter(Number.POSITIVE_INFINITY))];
    },
    refusal: PatternError,
  },
  protobuf: {
    samples: [kubectlBodies.deployment, kubectlBodies.service, kubectlBodies.serviceToName].map(hex),
    parse: (input) =>
      readProtobuf(
        input,
        builtInType(`io.k8s.api.${input.includes('Service') ? 'core.v1.Service' : 'apps.v1.Deployment'}`),
      ),
    refusal: BadRequestError,
  },
  SPDY: {
    samples: [Buffer.concat([synReplyFrame(1, headers), dataFrame(1, Buffer.from('input'), true), pingFrame(1)])],
    async parse(input) {
      const [frames, reader] = [new FrameParser(), new HeaderBlockReader()];
      try {
        for (const chunk of [input.subarray(0, 11), input.subarray(11)])
          for (const frame of frames.push(chunk))
            if (frame.kind !== 'data' && frame.payload.length > 4) await reader.read(frame.payload.subarray(4));
      } finally {
        reader.close();
      }
    },
    refusal: SpdyProtocolError,
  },
  DNS: {
    samples: [query, answer],
    parse(input) {
      // A response gets this far only if it repeats the question.
      const isAnswer = input.indexOf(question) === 12 && fitted(readQuery(query) as DnsQuery, input, 80, 5);
      return `${Boolean(isAnswer)} ${Object.keys(readQuery(input) ?? {}).join()}`;
    },
  },
  DER: {
    samples: pemBlocks(readFileSync('test/integration/fuzz/request.pem', 'utf8')).map(({ der }) => der),
    parse(input) {
      const request = btoa(
        `-----BEGIN CERTIFICATE REQUEST-----\n${input.toString('base64')}\n-----END CERTIFICATE REQUEST-----\n`,
      );
      // A user can sign any content, which a mutation cannot.
      return [findCsrError(request), requestedCertificate(request)][0];
    },
    refusal: Error,
  },
  tar: {
    samples: [
      tarArchive([
        { kind: 'directory', name: 'chart', mode: 0o755 },
        { kind: 'file', name: 'chart/Chart.yaml', mode: 0o644, content: Buffer.from('name: chart') },
      ]),
    ],
    parse: (input) => readArchive(gzipSync(input, { level: 0 })),
    refusal: Error,
  },
  Compose: {
    samples: filesOf('test/checks/applications/stacks/cases/*/compose.yaml'),
    parse: (input) =>
      loadProject(
        { workingDirectory: '/shop', environment: {}, files: ['compose.yaml'] },
        {
          kindOf: async (path) => (path.includes('.') ? 'file' : 'directory'),
          read: async (path) => (path.endsWith('.yaml') ? input : Buffer.from('A=b\n')),
        },
      ),
    refusal: ComposeError,
  },
};
