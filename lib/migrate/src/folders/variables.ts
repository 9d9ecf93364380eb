/** `${NAME}` with the modifiers of Flux and envsubst, and Flux's escape `$${`. */
const VARIABLE = /\$\$\{|\$\{([A-Za-z_]\w*)(?::?[-=]([^}]*)|[^\w}][^}]*)?\}/g;

/** nginx writes its own variables in the same way. */
const OF_NGINX =
  /^(?:(?:http|arg|cookie|upstream|sent|request|remote|server|ssl|proxy|escaped|pass|best|time|geoip2|req|service|ingress)_[a-z\d_]+|host|scheme|uri|args|is_args|query_string|namespace|status|request|literal_dollar)$/;
const NAMES_OBJECT = /^[\s-]*(?:host|name|namespace|secretName):/;
const OF_NETWORKS = /(?:range|cidr|list|ip)s?["']?:|^\s*(?:allow|deny|set_real_ip_from)\s/i;
const OF_NUMBERS = /(?:port|number|size|timeout|age|rps|rpm|replicas|Count|weight)["']?:/i;
const STAND_IN = /variable-\d+-x|\b240\.\d+\.\d+\.1\b|(?<![\d.])649\d\d(?!\d)/g;

/**
 * Variables that a GitOps tool fills in later. Each gets a stand-in of the right form, so that the objects can be read and rendered.
 * The results get the variables back.
 */
export class Variables {
  readonly #known: Readonly<Record<string, string>>;
  /** The variable as it is written, by its stand-in. */
  readonly #written = new Map<string, string>();
  readonly #standIns = new Map<string, string>();

  constructor(known: Readonly<Record<string, string>> = {}) {
    this.#known = known;
  }

  /** The variables that have no value. */
  get open(): string[] {
    return [...new Set(this.#written.values())].toSorted();
  }

  fill(text: string): string {
    return text.replaceAll(VARIABLE, (written, name?: string, fallback?: string, at: number = 0) => {
      if (name === undefined) return '${';
      if (Object.hasOwn(this.#known, name)) return this.#known[name]!;
      const before = text.slice(text.lastIndexOf('\n', at) + 1, at);
      const isOfNginx = OF_NGINX.test(name) || text.includes(`set $${name} `);
      if ((isOfNginx && !NAMES_OBJECT.test(before)) || before.trimStart().startsWith('#')) return written;
      return fallback ?? this.#standIn(written, before);
    });
  }

  /** A copy of plain data with variables in place of their stand-ins. */
  restore<T>(data: T): T {
    if (this.#written.size === 0) return data;
    const back = (standIn: string): string => this.#written.get(standIn) ?? standIn;
    return JSON.parse(JSON.stringify(data), (_, value: unknown) => {
      if (typeof value === 'number') return this.#written.get(String(value)) ?? value;
      return typeof value === 'string' ? value.replaceAll(STAND_IN, back) : value;
    }) as T;
  }

  #standIn(written: string, before: string): string {
    const form = OF_NETWORKS.test(before) ? 'network' : OF_NUMBERS.test(before) ? 'number' : 'name';
    const key = `${form} ${written}`;
    if (!this.#standIns.has(key)) {
      const count = this.#standIns
        .keys()
        .filter((other) => other.startsWith(form))
        .toArray().length;
      // Reserved addresses, and ports that hardly anyone uses.
      const standIn = {
        network: `240.${count >> 8}.${count & 255}.1`,
        number: count < 100 ? String(64_900 + count) : undefined,
        name: undefined,
      }[form];
      this.#standIns.set(key, standIn ?? `variable-${this.#standIns.size}-x`);
      this.#written.set(this.#standIns.get(key)!, written);
    }
    return this.#standIns.get(key)!;
  }
}
