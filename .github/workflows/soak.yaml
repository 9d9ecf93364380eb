name: Soak

on:
  schedule:
    - cron: '17 1 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  soak:
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix:
        part:
          - --project soak-unit --project soak-install
          - --project soak-kube
          - --project soak --shard 1/3
          - --project soak --shard 2/3
          - --project soak --shard 3/3
    # The tests take their programs from Debian, and need root for network namespaces and for building the image.
    container:
      image: node:24-trixie
      options: --privileged
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - name: Install Go and iproute2
        run: |
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
          apt-get update
          apt-get install --yes --no-install-recommends golang-go iproute2
      - uses: actions/cache@5a3ec84eff668545956fd18022155c47e93e2684 # v4.2.3
        with:
          path: |
            ~/.cache/haptic/kube
            ~/.cache/haptic/nodes
          key: programs-${{ hashFiles('tools/kube/modules/**', 'tools/nodes/packages.ts') }}
      - run: npm ci
      - run: npm run soak -- ${{ matrix.part }}
