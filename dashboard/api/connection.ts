/** The tab's one WebSocket for streams. It is open while the session is active, and reconnects with backoff. */
import { useSyncExternalStore } from 'react';
import { BackOff } from '../../schemas/back-off.js';
import {
  CLOSE_UNAUTHORIZED,
  dashboardPaths,
  type ListenerMessage,
  type PageMessage,
} from '../../schemas/dashboard/protocol.js';
import { Observable } from './observable.js';
import { recoverSession, session, sessionToken } from './session.js';

export interface ConnectionState {
  readonly phase: 'connecting' | 'connected' | 'disconnected';
  /** When the phase began. While disconnected, the page's data is from this time. */
  readonly sinceMs: number;
}

export interface StreamReceiver {
  onMessage(message: ListenerMessage): void;
  onData(bytes: Uint8Array): void;
}

/** A connection that answers no ping within this time is dead, as after a laptop's sleep. */
const PING_MS = 15_000;

export const connection = new Observable<ConnectionState>({ phase: 'connecting', sinceMs: Date.now() });

export const useConnection = (): ConnectionState => useSyncExternalStore(connection.subscribe, connection.get);

/** The open streams by id. */
export const receivers = new Map<number, StreamReceiver>();

const backOff = new BackOff(200, 1_500);
let socket: WebSocket | undefined;
let timer: number | undefined;
let hasAnswered = false;
let sentToken = '';

export const socketUrl = (path: string): string => `${location.origin.replace(/^http/, 'ws')}${path}`;

export function send(message: PageMessage): void {
  if (socket?.readyState === WebSocket.OPEN) socket.send(JSON.stringify(message));
}

/** Skips the rest of the backoff delay. */
export function reconnectNow(): void {
  if (socket || session.get().phase !== 'active') return;
  socket = new WebSocket(socketUrl(dashboardPaths.streams));
  socket.binaryType = 'arraybuffer';
  socket.onopen = sendToken;
  socket.onmessage = ({ data }: MessageEvent<string | ArrayBuffer>) => receive(data);
  socket.onclose = ({ code }) => {
    if (code === CLOSE_UNAUTHORIZED) void recoverSession(sentToken);
    disconnect();
  };
  ping();
}

function sendToken(): void {
  sentToken = sessionToken();
  send({ type: 'login', token: sentToken });
}

function schedule(action: () => void, delayMs: number): void {
  clearTimeout(timer);
  timer = window.setTimeout(action, delayMs);
}

function ping(): void {
  hasAnswered = false;
  send({ type: 'ping' });
  schedule(() => (hasAnswered ? ping() : disconnect()), PING_MS);
}

function receive(data: string | ArrayBuffer): void {
  hasAnswered = true;
  if (typeof data !== 'string') return receivers.get(new DataView(data).getUint32(0))?.onData(new Uint8Array(data, 4));
  const message = JSON.parse(data) as ListenerMessage;
  if ('id' in message) return receivers.get(message.id)?.onMessage(message);
  if (message.type !== 'ready') return;
  backOff.reset();
  connection.set({ phase: 'connected', sinceMs: Date.now() });
}

function disconnect(): void {
  if (socket) {
    socket.onclose = socket.onmessage = null;
    socket.close();
  }
  socket = undefined;
  receivers.clear();
  schedule(reconnectNow, backOff.next());
  if (connection.get().phase !== 'disconnected') connection.set({ phase: 'disconnected', sinceMs: Date.now() });
}

session.subscribe(() => {
  if (!socket) reconnectNow();
  else if (sentToken !== sessionToken()) sendToken();
});
addEventListener('online', reconnectNow);
document.addEventListener('visibilitychange', reconnectNow);
reconnectNow();
