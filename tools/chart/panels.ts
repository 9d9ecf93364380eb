/** Builds the JSON of Grafana's dashboards from short descriptions. */

const datasource = { type: 'prometheus', uid: '${datasource}' };
const WIDTH = 24;

export interface Panel {
  readonly type: 'stat' | 'timeseries' | 'table' | 'heatmap';
  readonly title: string;
  readonly description: string;
  /** Grafana's id of a unit, such as `reqps`. A table has one for each column. */
  readonly unit: string | readonly string[];
  /** Expressions by their legend, or by their column in a table. */
  readonly queries: Readonly<Record<string, string>>;
  readonly isStacked?: boolean;
  /** A stat turns red at this value. */
  readonly redFrom?: number;
  /** The dashboard that a row of a table opens, with the row's namespace and name. */
  readonly opens?: string;
}

export interface Dashboard {
  readonly uid: string;
  readonly title: string;
  readonly variables: readonly object[];
  /** The panels of a row share its width. */
  readonly rows: readonly (readonly Panel[])[];
}

/** A list of the values of a label. */
export function variable(
  name: string,
  series: string,
  { label = name, hasAll = true, regex = '' } = {},
): object {
  const definition = `label_values(${series}, ${label})`;
  return {
    name,
    label: name.charAt(0).toUpperCase() + name.slice(1),
    type: 'query',
    datasource,
    definition,
    query: { query: definition, refId: name },
    regex,
    refresh: 2,
    sort: 1,
    ...(hasAll && {
      multi: true,
      includeAll: true,
      allValue: '.*',
      current: { text: 'All', value: '$__all' },
    }),
  };
}

export function dashboardJson({ uid, title, variables, rows }: Dashboard): object {
  const installation = variable('installation', 'haptic_leader_is_leader', {
    label: 'job',
    hasAll: false,
    regex: '/(.*)-controller/',
  });
  let y = 0;
  const panels = rows.flatMap((row) => {
    const [w, h] = [WIDTH / row.length, row[0]!.type === 'stat' ? 4 : 8];
    y += h;
    return row.map((panel, at) => ({ gridPos: { x: at * w, y: y - h, w, h }, ...panelJson(panel) }));
  });
  return {
    uid,
    title,
    tags: ['haptic', 'haproxy'],
    schemaVersion: 39,
    graphTooltip: 1,
    refresh: '30s',
    time: { from: 'now-1h', to: 'now' },
    links: [{ type: 'dashboards', tags: ['haptic'], includeVars: true, keepTime: true }],
    templating: {
      list: [
        { name: 'datasource', label: 'Data source', type: 'datasource', query: 'prometheus' },
        installation,
        ...variables,
      ],
    },
    panels: panels.map((panel, index) => ({ id: index + 1, ...panel })),
  };
}

const refId = (index: number): string => String.fromCharCode(65 + index);
const FORMATS = {
  table: { format: 'table', instant: true },
  heatmap: { format: 'heatmap' },
  stat: {},
  timeseries: {},
};

function panelJson(panel: Panel): object {
  const { type, title, description, queries } = panel;
  const targets = Object.entries(queries).map(([legendFormat, expr], index) => ({
    refId: refId(index),
    expr,
    legendFormat,
    ...FORMATS[type],
  }));
  return { type, title, description, datasource, targets, ...LOOKS[type](panel) };
}

const STATUS_COLOURS = { '2xx': 'green', '3xx': 'blue', '4xx': 'orange', '5xx': 'red' };
const override = (name: string, properties: readonly object[]) => ({
  matcher: { id: 'byName', options: name },
  properties,
});

const LOOKS: Readonly<Record<Panel['type'], (panel: Panel) => object>> = {
  stat: ({ unit, redFrom }) => {
    const steps = [
      { color: 'text', value: null },
      ...(redFrom === undefined ? [] : [{ color: 'red', value: redFrom }]),
    ];
    return {
      fieldConfig: { defaults: { unit, thresholds: { mode: 'absolute', steps } } },
      options: { reduceOptions: { calcs: ['lastNotNull'] }, graphMode: 'area' },
    };
  },
  timeseries: ({ unit, isStacked, queries }) => ({
    fieldConfig: {
      defaults: {
        unit,
        min: 0,
        custom: { fillOpacity: isStacked ? 50 : 8, stacking: { mode: isStacked ? 'normal' : 'none' } },
      },
      overrides: Object.entries('{{status}}' in queries ? STATUS_COLOURS : {}).map(([name, fixedColor]) =>
        override(name, [{ id: 'color', value: { mode: 'fixed', fixedColor } }]),
      ),
    },
    options: { tooltip: { mode: 'multi', sort: 'desc' } },
  }),
  heatmap: ({ unit }) => ({
    options: { calculate: false, yAxis: { unit }, color: { mode: 'scheme', scheme: 'Blues' } },
  }),
  table: ({ unit, queries, opens }) => {
    const columns = Object.keys(queries);
    const valueOf = (index: number): string => (columns.length === 1 ? 'Value' : `Value #${refId(index)}`);
    const url = `/d/${opens}?\${__url_time_range}&\${datasource:queryparam}&\${installation:queryparam}&var-namespace=\${__data.fields.namespace}&var-name=\${__data.fields.name}`;
    const renameByName = Object.fromEntries(columns.map((column, index) => [valueOf(index), column]));
    return {
      fieldConfig: {
        defaults: {},
        overrides: [
          ...columns.map((column, index) => override(column, [{ id: 'unit', value: [unit].flat()[index] }])),
          ...(opens ? [override('name', [{ id: 'links', value: [{ title: 'Open this route', url }] }])] : []),
        ],
      },
      options: { sortBy: [{ displayName: columns[0], desc: opens !== undefined }] },
      transformations: [
        { id: 'merge', options: {} },
        { id: 'organize', options: { excludeByName: { Time: true }, renameByName } },
      ],
    };
  },
};
