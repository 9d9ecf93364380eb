import { dirname } from 'node:path';
import { isJsonObject, mergeJson, readDocuments, Refused, type JsonObject } from '@haptic/core/contract';
import { at, listAt, nested, objectAt, textAt, textOf } from '../fields.ts';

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

/** The texts that a release takes further values from. */
export interface Sources {
  /** A key of a ConfigMap or Secret. */
  readonly object: (kind: string, namespace: string, name: string, key: string) => string | undefined;
  /** A file, by its path from the folder `from`, or else by the end of its path. */
  readonly file: (path: string, from?: string) => string | undefined;
}

/**
 * The release in a HelmRelease of Flux, an Application of Argo CD, a HelmChart of K3s and RKE2, a Kustomization, or a file of values.
 * @throws Refused
 */
export function releaseIn(document: JsonObject, file: string, from: Sources): Release | undefined {
  switch (document['kind']) {
    case 'HelmRelease':
      return ofFlux(document, from);
    case 'Application':
      return ofArgo(document, from);
    case 'ApplicationSet':
      return ofArgo(objectAt(document, 'spec.template'), from);
    case 'HelmChart':
    case 'HelmChartConfig':
      return ofRancher(document);
    case 'Kustomization':
    case undefined:
      return 'helmCharts' in document
        ? ofKustomize(document, dirname(file), from)
        : ofValues(document, /nginx/i.test(file));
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

function ofFlux(release: JsonObject, from: Sources): Release | undefined {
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
    const text = from.object(kind, home, name, textAt(source, 'valuesKey') || 'values.yaml');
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

function ofArgo(application: JsonObject, from: Sources): Release | undefined {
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
  const files = layersOf(listAt(source, 'helm.valueFiles').map(textOf), (path) =>
    from.file(path.replace(/^\$[\w-]+\//, '')),
  );
  const layers = [
    ...files.layers,
    parsed(textAt(source, 'helm.values')),
    objectAt(source, 'helm.valuesObject'),
    ...parameters,
  ];
  return {
    name: literal(textAt(source, 'helm.releaseName') || textAt(application, 'metadata.name')),
    namespace: literal(textAt(application, 'spec.destination.namespace')),
    values: layers.reduce(mergeJson),
    version: textAt(source, 'targetRevision'),
    missing: files.missing,
  };
}

/** The usual name in place of one that is absent or a template. */
const literal = (name: string): string => (name === '' || name.includes('{{') ? 'ingress-nginx' : name);

function layersOf(paths: readonly string[], read: (path: string) => string | undefined) {
  const texts = paths.map(read);
  return {
    layers: texts.map((text) => parsed(text ?? '')),
    missing: paths.filter((_, index) => texts[index] === undefined),
  };
}

function ofKustomize(kustomization: JsonObject, folder: string, from: Sources): Release | undefined {
  const chart = listAt(kustomization, 'helmCharts').find((one) => CHART.test(textAt(one, 'name')));
  if (chart === undefined) return undefined;
  const paths = [at(chart, 'valuesFile'), ...listAt(chart, 'additionalValuesFiles')]
    .map(textOf)
    .filter(Boolean);
  const { layers, missing } = layersOf(paths, (path) => from.file(path, folder));
  return {
    name: literal(textAt(chart, 'releaseName')),
    namespace: literal(textAt(chart, 'namespace') || textAt(kustomization, 'namespace')),
    values: [...layers, objectAt(chart, 'valuesInline')].reduce(mergeJson),
    version: textAt(chart, 'version'),
    missing,
  };
}

/** Where the defaults of RKE2's chart differ. */
const RKE2 = {
  controller: {
    kind: 'DaemonSet',
    hostPort: { enabled: true },
    service: { enabled: false },
    watchIngressWithoutClass: true,
  },
};

function ofRancher(chart: JsonObject): Release | undefined {
  const name = textAt(chart, 'metadata.name');
  if (!CHART.test(textAt(chart, 'spec.chart') || name)) return undefined;
  return {
    name,
    namespace: textAt(chart, 'spec.targetNamespace') || textAt(chart, 'metadata.namespace') || 'kube-system',
    values: mergeJson(name === 'rke2-ingress-nginx' ? RKE2 : {}, parsed(textAt(chart, 'spec.valuesContent'))),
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
