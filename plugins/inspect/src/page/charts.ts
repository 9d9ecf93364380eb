import { html, type Html, type HtmlValue } from '@haptic/core/tools';
import type { Tone } from './parts.ts';

/** Charts are drawn in a box of this height, one unit wide for each step, and stretched by the style. */
const HEIGHT = 100;
/** A value above 0 gets at least this height, so that one error among thousands of requests shows. */
const LEAST = 3;

export interface Layer {
  readonly tone: Tone;
  /** One for each step. A line has a gap for `undefined`. */
  readonly values: readonly (number | undefined)[];
}

const round = (value: number): number => Number(value.toFixed(2));

export function peakOf(layers: readonly Layer[]): number {
  const sums = layers[0]!.values.map((_, step) =>
    layers.reduce((sum, { values }) => sum + (values[step] ?? 0), 0),
  );
  return Math.max(0, ...sums);
}

/** Stacked bars, the first layer at the bottom. */
export function bars(layers: readonly Layer[], peak = peakOf(layers)): HtmlValue {
  const tops = layers[0]!.values.map(() => HEIGHT);
  return layers.map(({ tone, values }) => {
    const boxes = values.map((value, step) => {
      if (!value) return '';
      const height = Math.max(LEAST, (HEIGHT * value) / peak);
      tops[step]! -= height;
      return `M${step + 0.1} ${round(tops[step]!)}h.8v${round(height)}h-.8z`;
    });
    return boxes.some(Boolean) && html`<path class="${tone}" d="${boxes.join('')}" />`;
  });
}

export function lines(layers: readonly Layer[], peak: number): HtmlValue {
  return layers.map(({ tone, values }) => {
    const points = values.map((value, step) =>
      value === undefined
        ? ''
        : `${values[step - 1] === undefined ? 'M' : 'L'}${step + 0.5} ${round(HEIGHT - (HEIGHT * value) / peak)}h0`,
    );
    return points.some(Boolean) && html`<path class="line ${tone}" d="${points.join('')}" />`;
  });
}

/** @param hints The text that the pointer shows for each step. */
export function chart(label: string, drawing: HtmlValue, hints: readonly string[]): Html {
  return html`<svg
    class="chart"
    role="img"
    aria-label="${label}"
    viewBox="0 0 ${hints.length} ${HEIGHT}"
    preserveAspectRatio="none"
  >
    ${drawing}
    ${hints.map((hint, step) => html`<rect x="${step}" width="1" height="${HEIGHT}"><title>${hint}</title></rect>`)}
  </svg>`;
}

/** Bars without labels, beside a number that says the same. */
export function sparkline(layers: readonly Layer[]): Html {
  return html`<svg
    class="spark"
    aria-hidden="true"
    viewBox="0 0 ${layers[0]!.values.length} ${HEIGHT}"
    preserveAspectRatio="none"
  >
    ${bars(layers)}
  </svg>`;
}

/** One horizontal bar for a share from 0 to 1. */
export function meter(tone: Tone, share: number): Html {
  return html`<svg class="meter ${tone}" aria-hidden="true">
    <rect width="${round(Math.max(1, 100 * share))}%" height="100%" rx="2" />
  </svg>`;
}

/** A ring of parts around their sum. */
export function ring(parts: readonly { readonly tone: Tone; readonly count: number }[], sum: string): Html {
  const sizes = parts.map(
    ({ count }) => count && Math.max(count, parts.reduce((all, one) => all + one.count, 0) / 100),
  );
  const whole = sizes.reduce((all, size) => all + size, 0);
  let start = 0;
  const arcs = parts.map(({ tone }, at) => {
    const length = (100 * sizes[at]!) / whole;
    const offset = round(25 - start);
    start += length;
    return (
      length > 0 &&
      html`<circle
        class="${tone}"
        r="16"
        pathLength="100"
        stroke-dasharray="${round(length)} ${round(100 - length)}"
        stroke-dashoffset="${offset}"
      />`
    );
  });
  return html`<svg aria-hidden="true" viewBox="-19 -19 38 38">
    <circle class="quiet" r="16" />
    ${arcs}
    <text y="3">${sum}</text>
  </svg>`;
}
