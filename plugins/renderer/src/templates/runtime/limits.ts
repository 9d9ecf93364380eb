export const limits = {
  /**
   * Limit of loop iterations, calls and the size of values that are read or created. It also limits memory, at about
   * four bytes for each step.
   */
  steps: 50_000_000,
  /** UTF-16 units of a text value. */
  text: 1024 * 1024,
  list: 1_000_000,
  /** Nesting depth of macro calls and includes. */
  depth: 200,
  /** Levels of lists and objects in what is written as JSON or YAML. */
  nesting: 200,
  /** UTF-16 units of everything that is written. */
  output: 64 * 1024 * 1024,
} as const;
