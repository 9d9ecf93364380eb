import { serviceKey, type ServiceKey, type WorkerQuery, type WorkerReading } from '@haptic/core/contract';
import type {
  AgentState,
  AnswerWithState,
  ApplyRequest,
  Conflict,
  ErrorAnswer,
  Prelude,
  StateQuery,
} from './protocol/index.ts';

/** The answer to an apply, with its HTTP status. */
export type ApplyReply =
  | { readonly status: 200; readonly body: AnswerWithState }
  | { readonly status: 409; readonly body: Conflict }
  | { readonly status: 422; readonly body: ErrorAnswer };

/** The agent's functions that its plugins can call. */
export interface AgentService {
  state(query: StateQuery, signal: AbortSignal): Promise<AgentState>;
  /** Runs an apply request's runtime operations early, if that is safe, while its files are still arriving. */
  begin(prelude: Prelude): Promise<void>;
  apply(request: ApplyRequest): Promise<ApplyReply>;
  /** @throws SocketFailure when no worker answers */
  read(query: WorkerQuery, signal: AbortSignal): Promise<WorkerReading>;
  /** Why the pod is not ready; undefined when HAProxy serves a plan. */
  unreadyReason(): Promise<string | undefined>;
}
export const AGENT: ServiceKey<AgentService> = serviceKey('agent');

/** The metrics in the text format of Prometheus. Provided by the `metrics` plugin. */
export interface Scrape {
  readonly contentType: string;
  text(): Promise<string>;
}
export const SCRAPE: ServiceKey<Scrape> = serviceKey('scrape');
