import { readAnswer, type Answer, type Diagnostic } from './answer.ts';
import { frame, Peer, type Target } from './peer.ts';

export interface SampleFile {
  readonly path: string;
  readonly content: string;
}

export interface ConformanceOptions {
  /** Time for an answer. Default 5 s, as for a declared validator. */
  readonly timeoutMs?: number;
  /** Time to wait for a surplus answer. Default 200 ms. */
  readonly quietMs?: number;
  /** A file that the validator judges, with any result. */
  readonly file?: SampleFile;
  /** Files with known results. */
  readonly samples?: { readonly [K in Answer['result']]?: SampleFile };
  /** Milliseconds after which the validator gives up on an incomplete request. If absent, that timeout is not checked. */
  readonly stallMs?: number;
}

type Settled = Required<Pick<ConformanceOptions, 'timeoutMs' | 'quietMs' | 'file'>>;

/** Sends requests to the validator and checks every answer. */
export class Session {
  readonly target: Target;
  readonly options: ConformanceOptions & Settled;

  constructor(target: Target, options: ConformanceOptions) {
    const defaults = {
      timeoutMs: 5_000,
      quietMs: 200,
      file: { path: 'files/sample.txt', content: 'sample\n' },
    };
    this.target = target;
    this.options = { ...defaults, ...options };
  }

  connect(): Promise<Peer> {
    return Peer.connect(this.target, this.options.timeoutMs);
  }

  /** The body of a request about a file. */
  request(file: SampleFile = this.options.file, more: object = {}): string {
    return JSON.stringify({ protocol_version: 1, files: [file], ...more });
  }

  /** Sends a body and reads the answer. */
  async ask(peer: Peer, body: string | Buffer): Promise<Answer> {
    peer.send(frame(body));
    return readAnswer(await peer.frame());
  }

  /** Sends a valid request. */
  async validate(peer: Peer, file: SampleFile = this.options.file, more: object = {}): Promise<Answer> {
    return aboutFile(file, await this.ask(peer, this.request(file, more)));
  }

  /** Sends an invalid request and returns the error of the answer. */
  async provoke(peer: Peer, body: string | Buffer): Promise<Diagnostic> {
    return protocolError(await this.ask(peer, body));
  }
}

/** The only message of an answer to an invalid request. @throws Error for other answers */
export function protocolError({ errors, warnings }: Answer): Diagnostic {
  const [error, ...others] = errors;
  if (error === undefined || others.length + warnings.length > 0) {
    throw new Error(
      `expected exactly one error, got ${errors.length} errors and ${warnings.length} warnings`,
    );
  }
  if (error.path !== '')
    throw new Error(`an error of the protocol has an empty path, this one has "${error.path}"`);
  return error;
}

/** Returns `answer` after checking that all its errors and warnings name this file. @throws Error otherwise */
export function aboutFile({ path }: SampleFile, answer: Answer): Answer {
  const strange = [...answer.errors, ...answer.warnings].find((diagnostic) => diagnostic.path !== path);
  if (strange === undefined) return answer;
  if (strange.path === '') throw new Error(`the request was not judged: ${strange.message}`);
  throw new Error(`a diagnostic speaks of "${strange.path}", which is not to be judged`);
}
