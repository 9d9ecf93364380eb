import type { Rendered } from './manifests.ts';

export interface Rule {
  readonly alert: string;
  readonly expr: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
}

interface Dashboard {
  readonly uid: string;
  readonly panels: readonly {
    readonly title: string;
    readonly targets: readonly { readonly expr: string }[];
  }[];
  readonly templating: {
    readonly list: readonly {
      readonly name: string;
      readonly definition?: string;
      readonly allValue?: string;
    }[];
  };
}

export function dashboardsOf(rendered: Rendered): readonly Dashboard[] {
  return Object.values(rendered.one('ConfigMap', 'haptic-dashboard').data).map(
    (text) => JSON.parse(text) as Dashboard,
  );
}

/** The expressions of all panels as Prometheus gets them from Grafana. A variable that offers "All" has that value. */
export function panelQueries(rendered: Rendered, chosen: Readonly<Record<string, string>> = {}) {
  const values = {
    installation: 'ingress/haptic',
    __rate_interval: '2m',
    namespace: 'default',
    name: 'web',
    ...chosen,
  };
  return dashboardsOf(rendered).flatMap(({ uid, panels, templating }) => {
    const valueOf = (word: string, name: string): string =>
      templating.list.find((one) => one.name === name)?.allValue ??
      values[name as keyof typeof values] ??
      word;
    return panels.flatMap(({ title, targets }) =>
      targets.map(({ expr }) => ({ panel: `${uid}: ${title}`, expr: expr.replaceAll(/\$(\w+)/g, valueOf) })),
    );
  });
}
