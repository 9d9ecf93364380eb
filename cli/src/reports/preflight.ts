import { formatProblem, Refused, type Problem } from '@haptic/core/contract';
import type { StepName, StepReport } from '@haptic/upgrade/preflight/preflight';
import type { Terminal } from '../terminal.ts';

interface Step {
  readonly name: StepName;
  /** `refused`: the Helm release is invalid. `failed`: the check itself could not be completed. */
  readonly status: 'passed' | 'refused' | 'failed';
  readonly summary?: string;
  readonly problems?: readonly Problem[];
}

/** The steps of a preflight. Text is printed step by step, JSON at the end. */
export class Report implements StepReport {
  readonly #terminal: Terminal;
  readonly #isText: boolean;
  readonly #steps: Step[] = [];
  #running: StepName = 'cluster';

  constructor(terminal: Terminal, output: 'text' | 'json') {
    this.#terminal = terminal;
    this.#isText = output === 'text';
  }

  begin(name: StepName): void {
    this.#running = name;
  }

  passed(summary: string, details: object = {}): void {
    this.#add({ name: this.#running, status: 'passed', summary, ...details }, summary);
  }

  failed(error: Error): void {
    const isRefused = error instanceof Refused;
    const problems = isRefused ? error.problems : [{ where: '', message: error.message }];
    const text = problems.map(formatProblem).join('\n').replaceAll('\n', '\n  ');
    this.#add({ name: this.#running, status: isRefused ? 'refused' : 'failed', problems }, text);
  }

  progress(text: string): void {
    this.#terminal.err(this.#terminal.style('quiet', `  ${text}`));
  }

  /** Prints the result, which is that of the last step. */
  end(): Step['status'] {
    const { status } = this.#steps.at(-1)!;
    const text = status === 'passed' ? 'the release can be applied' : 'the release must not be applied';
    this.#terminal.out(this.#isText ? text : JSON.stringify({ status, steps: this.#steps }));
    return status;
  }

  #add(step: Step, text: string): void {
    const { out, style } = this.#terminal;
    this.#steps.push(step);
    if (this.#isText)
      out(`${style(step.status === 'passed' ? 'good' : 'bad', step.status)} ${step.name}: ${text}`);
  }
}
