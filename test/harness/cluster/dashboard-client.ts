/** Speaks to a dashboard's listener as its page does, without a browser. */
import { once } from 'node:events';
import http, { type IncomingHttpHeaders, type IncomingMessage } from 'node:http';
import https from 'node:https';
import { text } from 'node:stream/consumers';
import { WebSocket } from 'ws';
import {
  dashboardPaths,
  type FailureStatus,
  type ListenerMessage,
  type LoginRequest,
  type PageMessage,
} from '../../../schemas/dashboard/protocol.js';
import { waitFor } from '../deadlines.js';

export interface DashboardResponse {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
}

interface CallOptions {
  /** An undefined value omits the header. */
  readonly headers?: Readonly<Record<string, string | undefined>>;
  readonly body?: object;
}

export const codeOf = (link: string): string => new URL(link).hash.replace('#code=', '');

export class DashboardClient {
  token = '';

  constructor(
    readonly origin: string,
    private readonly ca?: string,
  ) {}

  static async fromLink(link: string): Promise<DashboardClient> {
    const client = new DashboardClient(new URL(link).origin);
    const { status, text: reason } = await client.logIn({ method: 'link', code: codeOf(link) });
    if (status !== 200) throw new Error(`the login failed: ${reason}`);
    return client;
  }

  /** The path is sent exactly as given. */
  async call(method: string, path: string, { headers, body }: CallOptions = {}): Promise<DashboardResponse> {
    const own = { origin: this.origin, authorization: `Bearer ${this.token}`, 'content-type': 'application/json' };
    const sent = Object.fromEntries(Object.entries({ ...own, ...headers }).filter(([, value]) => value !== undefined));
    const options = { method, path, headers: sent, agent: false, ca: this.ca, servername: '' };
    const request = (this.ca ? https : http).request(this.origin, options).end(body && JSON.stringify(body));
    const [response] = (await once(request, 'response')) as [IncomingMessage];
    return { status: response.statusCode!, headers: response.headers, text: await text(response) };
  }

  async logIn(body: LoginRequest): Promise<DashboardResponse> {
    const response = await this.call('POST', dashboardPaths.login, { body });
    if (response.status === 200) this.token = JSON.parse(response.text).token;
    return response;
  }

  /** Opens a WebSocket without logging in. Rejects if the handshake is refused. */
  async connect(path: string, headers: Record<string, string> = { origin: this.origin }): Promise<DashboardSocket> {
    const socket = new DashboardSocket(new WebSocket(this.origin + path, { headers, ca: this.ca }));
    await once(socket.webSocket, 'open');
    return socket;
  }

  /** Resolves once the listener has accepted or refused the login. With `terminalPath`, opens a terminal. */
  async openSocket(terminalPath?: string): Promise<DashboardSocket> {
    const socket = await this.connect(terminalPath ? dashboardPaths.terminal : dashboardPaths.streams);
    socket.send({ type: 'login', token: this.token, path: terminalPath });
    await waitFor(() => socket.messages.length > 0);
    return socket;
  }
}

export class DashboardSocket {
  readonly messages: ListenerMessage[] = [];
  readonly frames: Buffer[] = [];
  /** Resolves with the close code. */
  readonly closed: Promise<number>;

  constructor(readonly webSocket: WebSocket) {
    this.closed = new Promise((resolve) => webSocket.once('close', resolve));
    webSocket.on('error', () => undefined);
    webSocket.on('message', (data: Buffer, isBinary) => {
      if (isBinary) this.frames.push(data);
      else this.messages.push(JSON.parse(data.toString()));
    });
  }

  send(message: PageMessage): void {
    this.webSocket.send(JSON.stringify(message));
  }

  /** What a stream has received so far. */
  bodyOf(id: number): string {
    const own = this.frames.filter((frame) => frame.readUInt32BE() === id);
    return Buffer.concat(own.map((frame) => frame.subarray(4))).toString();
  }

  has(type: ListenerMessage['type'], id: number): boolean {
    return this.messages.some((message) => message.type === type && 'id' in message && message.id === id);
  }

  /** Opens a stream, and resolves once it is accepted or refused. */
  async open(id: number, path: string): Promise<void> {
    this.send({ type: 'open', id, path });
    await waitFor(() => this.has('opened', id) || this.has('error', id));
  }

  /** Waits for a stream's error. Errors of the whole socket have the id 0. */
  async errorOf(id: number): Promise<FailureStatus> {
    await waitFor(() => this.has('error', id));
    return this.messages.flatMap((message) =>
      message.type === 'error' && message.id === id ? message.status : [],
    )[0]!;
  }
}
