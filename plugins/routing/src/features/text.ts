/** Literal text, or parts of which some come from the request. */
export type Text = string | readonly (string | Variable)[];

/** A part of the request as the client sent it; empty if it is absent. `escape` percent-encodes it. */
export type Variable = { readonly escape?: boolean } & (
  | { readonly from: RequestPart }
  | { readonly from: 'header' | 'cookie' | 'parameter'; readonly name: string }
  /** A variable that a rule has set. `rerouted` is 1 once a rewrite has chosen a route. */
  | { readonly from: 'variable'; readonly name: string }
  /** A group, 0 to 9, of the last regular expression that matched in a rule or a rewrite. */
  | { readonly from: 'group'; readonly index: number }
);

/** `host` has no port, `uri` is path and query, `search` is the query with its `?`, `source` is the client's address. */
export type RequestPart =
  'scheme' | 'host' | 'port' | 'method' | 'uri' | 'path' | 'query' | 'search' | 'source' | 'requestId';

/** `set` with a value that is empty removes the header. */
export type HeaderEdit =
  | { readonly kind: 'set' | 'add'; readonly name: string; readonly value: Text }
  | {
      readonly kind: 'remove';
      readonly name: string;
      /** Only in `requestHeaders`: also the names that CGI reads as this one, such as X_User and X.User for X-User. `*` is any text. */
      readonly lookalikes?: boolean;
    };
