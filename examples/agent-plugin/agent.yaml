plugins:
  - use: ./host-counts.mjs
