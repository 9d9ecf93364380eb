import { isJsonObject, mergeJson, readDocuments, Refused, type JsonObject } from '@haptic/core/contract';
import { at, listAt, nested, objectAt, textAt } from '../fields.ts';

/** The Helm values of one installation of ingress-nginx. */
export interface Release {
  readonly name: string;
  readonly namespace: string;
  readonly values: JsonObject;
  /** The version of the chart; empty if it is not known. */
  readonly version: string;
  /** Names of further sources of values, which could not be read. */
  readonly missing: readonly string[];
}

const CHART = /(?:^|\/|rke2-)ingress-nginx$/;
const TYPICAL = [
  'config',
  'ingressClassResource',
  'extraArgs',
  'admissionWebhooks',
  'publishService',
  'service',
];

/** Finds a ConfigMap or Secret of Flux's `valuesFrom`, and returns the text of a key. */
export type ValuesFrom = (kind: string, namespace: string, name: string, key: string) => string | undefined;

/** The release in a HelmRelease of Flux, an Application of Argo CD, a HelmChart of K3s and RKE2, or a file of values. */
export function releaseIn(document: JsonObject, file: string, from: ValuesFrom): Release | undefined {
  switch (document['kind']) {
    case 'HelmRelease':
      return ofFlux(document, from);
    case 'Application':
      return ofArgo(document);
    case 'HelmChart':
    case 'HelmChartConfig':
      return ofRancher(document);
    case undefined:
      return ofValues(document, /nginx/i.test(file));
    default:
      return undefined;
  }
}

/** @param isNamed Whether the values are known to be those of ingress-nginx. Other charts have a key `controller`, too. */
export function ofValues(document: JsonObject, isNamed: boolean): Release | undefined {
  const inner = objectAt(document, 'ingress-nginx');
  const values = 'controller' in inner ? inner : document;
  const controller = objectAt(values, 'controller');
  const isTypical = (isNamed || values === inner) && TYPICAL.some((key) => key in controller);
  if (!isTypical && !('ingressClassResource' in controller && 'config' in controller)) return undefined;
  return releaseOf(values);
}

export function releaseOf(values: JsonObject): Release {
  const className = textAt(values, 'controller.ingressClassResource.name');
  const name = ['', 'nginx'].includes(className) ? 'ingress-nginx' : `ingress-nginx-${className}`;
  return { name, namespace: 'ingress-nginx', values, version: '', missing: [] };
}

function ofFlux(release: JsonObject, from: ValuesFrom): Release | undefined {
  const chart = ['chart.spec.chart', 'chart.name', 'chartRef.name'].map((path) =>
    textAt(release, `spec.${path}`),
  );
  const isChart = chart.some((name) => CHART.test(name)) || /ingress-nginx/.test(chart[2]!);
  if (!isChart && !at(release, 'spec.values.controller.ingressClassResource')) return undefined;
  const [own, home] = [textAt(release, 'metadata.name'), textAt(release, 'metadata.namespace') || 'default'];
  const target = textAt(release, 'spec.targetNamespace');
  const missing: string[] = [];
  const layers = listAt(release, 'spec.valuesFrom').map((source) => {
    const [kind, name, path] = [textAt(source, 'kind'), textAt(source, 'name'), textAt(source, 'targetPath')];
    const text = from(kind, home, name, textAt(source, 'valuesKey') || 'values.yaml');
    if (text === undefined && !/maxmind/i.test(path)) missing.push(`${kind} ${name}`);
    return text !== undefined && path ? nested(path, text) : parsed(text ?? '');
  });
  return {
    name: textAt(release, 'spec.releaseName') || (target ? `${target}-${own}` : own),
    namespace: target || home,
    values: [...layers, objectAt(release, 'spec.values')].reduce(mergeJson),
    version: textAt(release, 'spec.chart.spec.version'),
    missing,
  };
}

function ofArgo(application: JsonObject): Release | undefined {
  const sources = [at(application, 'spec.source'), ...listAt(application, 'spec.sources')];
  const source = sources.find((one) => CHART.test(textAt(one, 'chart')));
  if (source === undefined) return undefined;
  const parameters = listAt(source, 'helm.parameters').map((one) => {
    const value = textAt(one, 'value');
    const keys = textAt(one, 'name').split(/(?<!\\)\./);
    return keys.reduceRight<JsonObject | string | boolean>(
      (inner, key) => ({ [key.replaceAll(/[\\"]/g, '')]: inner }),
      /^(?:true|false)$/.test(value) ? value === 'true' : value,
    ) as JsonObject;
  });
  const layers = [
    parsed(textAt(source, 'helm.values')),
    objectAt(source, 'helm.valuesObject'),
    ...parameters,
  ];
  return {
    name: textAt(source, 'helm.releaseName') || textAt(application, 'metadata.name'),
    namespace: textAt(application, 'spec.destination.namespace') || 'ingress-nginx',
    values: layers.reduce(mergeJson),
    version: textAt(source, 'targetRevision'),
    missing: listAt(source, 'helm.valueFiles').map(String),
  };
}

function ofRancher(chart: JsonObject): Release | undefined {
  const name = textAt(chart, 'metadata.name');
  if (!CHART.test(textAt(chart, 'spec.chart') || name)) return undefined;
  return {
    name,
    namespace: textAt(chart, 'spec.targetNamespace') || textAt(chart, 'metadata.namespace') || 'kube-system',
    values: parsed(textAt(chart, 'spec.valuesContent')),
    version: textAt(chart, 'spec.version'),
    missing: [],
  };
}

/** @throws Refused */
function parsed(text: string): JsonObject {
  const [first] = readDocuments('values', text);
  if (first instanceof Refused) throw first;
  return isJsonObject(first?.value) ? first.value : {};
}
