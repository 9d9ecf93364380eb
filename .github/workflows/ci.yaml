name: CI

on:
  push:
    branches: [main]
    tags: ['v*']
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    strategy:
      fail-fast: false
      matrix:
        # The first gives the quick answer. The second also repeats the tests that should not depend on a version.
        versions: [where-they-matter, all]
    env:
      HAPTIC_VERSIONS: ${{ matrix.versions }}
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
      - run: .ci/run

  publish:
    if: github.ref_type == 'tag'
    needs: test
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    permissions:
      contents: write
      packages: write
      # Signatures are made with the identity of this workflow, so there is no key to keep.
      id-token: write
    env:
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - uses: sigstore/cosign-installer@d58896d6a1865668819e1d91763c7751a165e159 # v3.9.2
      - name: Build
        env:
          GH_TOKEN: ''
        run: |
          npm ci
          docker buildx create --use
          npm run release -- --tag "$GITHUB_REF_NAME" --repository "ghcr.io/${GITHUB_REPOSITORY,,}" --source "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
      - name: Log in
        run: docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
      - name: Push and sign the images
        working-directory: .release
        run: |
          while read -r archive repository tag digest; do
            skopeo copy --all --preserve-digests "oci-archive:$archive" "docker://$repository:$tag"
            cosign sign --yes "$repository@$digest"
          done <images.txt
      - name: Push and sign the chart
        working-directory: .release
        run: |
          charts="ghcr.io/${GITHUB_REPOSITORY_OWNER,,}/charts"
          helm push haptic-chart-*.tgz "oci://$charts" --registry-config ~/.docker/config.json
          digest=$(skopeo inspect --raw "docker://$charts/haptic:${GITHUB_REF_NAME#v}" | sha256sum | cut -d ' ' -f 1)
          cosign sign --yes "$charts/haptic@sha256:$digest"
      - name: Sign the checksums and create the release
        working-directory: .release
        run: |
          cosign sign-blob --yes --bundle SHA256SUMS.bundle SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --verify-tag --notes 'See CHANGELOG.md.' ./*.tgz ./*.cdx.json images.txt SHA256SUMS*

  # The build runs dependencies, so it has no right to publish.
  site:
    if: github.ref_type == 'tag'
    needs: test
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - name: Build
        run: |
          npm ci
          SITE_SOURCE="$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME" npm run docs:site -- --out "$RUNNER_TEMP/site"
      - uses: actions/upload-pages-artifact@7b1f4a764d45c48632c6b24a0339c27f5614fb0b # v4.0.0
        with:
          path: ${{ runner.temp }}/site

  publish-site:
    needs: [site, publish]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.pages.outputs.page_url }}
    steps:
      - id: pages
        uses: actions/deploy-pages@d6db90164ac5ed86f2b6aed7e0febac5b3c0c03e # v4.0.5
