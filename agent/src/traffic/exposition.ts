import type { MetricDefinition } from '@haptic/core/contract';
import type { Buckets, Histogram } from './histogram.ts';

// Series as text for Prometheus. prom-client would need ten times the memory and time for thousands of routes.

export type MetricType = 'counter' | 'gauge' | 'histogram' | 'summary';

/** The lines before the series of a metric. OpenMetrics names a counter without `_total`, and knows none without it. */
export function heading({ name, help }: MetricDefinition, type: MetricType, isOpenMetrics: boolean): string {
  const isOpenCounter = isOpenMetrics && type === 'counter';
  const family = isOpenCounter ? name.replace(/_total$/, '') : name;
  return `# HELP ${family} ${help}\n# TYPE ${family} ${isOpenCounter && family === name ? 'unknown' : type}\n`;
}

export function labelText(labels: Readonly<Record<string, string>>): string {
  const escaped = (value: string): string => value.replaceAll(/[\\"]/g, '\\$&').replaceAll('\n', '\\n');
  return Object.entries(labels)
    .map(([name, value]) => `${name}="${escaped(value)}"`)
    .join();
}

/** Returns a function that writes the series of one histogram; nothing for one without values. */
export function histogramWriter(name: string, { bounds, scale }: Buckets, withExemplars: boolean) {
  const ends = [...bounds.map((bound) => bound / scale), '+Inf'].map((bound) => `,le="${bound}"} `);
  return (labels: string, { counts, sum, exemplars }: Histogram): string => {
    const start = `${name}_bucket{${labels}`;
    let text = '';
    let count = 0;
    for (let at = 0; at < counts.length; at++) {
      count += counts[at]!;
      const one = withExemplars ? exemplars?.[at] : undefined;
      const end = one ? ` # {trace_id="${one.traceId}"} ${one.value / scale} ${one.atMs / 1000}\n` : '\n';
      text += start + (ends[at]! + count + end);
    }
    return count === 0
      ? ''
      : `${text}${name}_sum{${labels}} ${sum / scale}\n${name}_count{${labels}} ${count}\n`;
  };
}

/** Rewrites the text format of Prometheus as OpenMetrics, without the last line. */
export function asOpenMetrics(text: string): string {
  return text
    .replaceAll(/^# HELP (\w+)_total (.*)\n# TYPE \w+ counter$/gm, '# HELP $1 $2\n# TYPE $1 counter')
    .replaceAll(/\n{2,}/g, '\n');
}
