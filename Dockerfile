# One image for all containers of HAPTIC: controller, agent, HAProxy and jobs differ only in the command. See docs/operate/image.md.
ARG NODE_VERSION=24
ARG HAPROXY_BRANCH=3.4
ARG HELM_IMAGE=helm-from-source

FROM node:${NODE_VERSION}-slim AS node

# `haptic preflight` renders the chart with Helm. go.mod has its version, and go.sum the checksums of all its sources.
FROM --platform=$BUILDPLATFORM golang:1.26 AS helm-from-source
WORKDIR /source
COPY tools/kube/modules/helm .
ARG TARGETARCH
RUN version=$(go list -m -f '{{.Version}}' helm.sh/helm/v4) \
  && CGO_ENABLED=0 GOARCH=$TARGETARCH go build -trimpath -buildvcs=false -mod=readonly \
    -ldflags "-s -w -X helm.sh/helm/v4/internal/version.version=$version" -o /usr/bin/helm helm.sh/helm/v4/cmd/helm

FROM ${HELM_IMAGE} AS helm

# The package is the same on every platform, so the building machine's platform builds it.
FROM --platform=$BUILDPLATFORM node:${NODE_VERSION}-slim AS manifests
WORKDIR /source
COPY . .
RUN mkdir /empty /manifests \
  && cp -a --parents package.json package-lock.json */package.json lib/*/package.json plugins/*/package.json /manifests

FROM --platform=$BUILDPLATFORM node:${NODE_VERSION}-slim AS package
WORKDIR /source
# Dependencies are installed again only when a manifest changes.
COPY --from=manifests /manifests .
RUN npm ci --ignore-scripts
COPY . .
RUN npm pack \
  && mkdir -p /image/bin /image/lib \
  && tar -xzf haptic-*.tgz -C /image/lib --transform 's/^package/haptic/' \
  && ln -s ../lib/haptic/cli/bin/installed.mjs /image/bin/haptic \
  && ln -s haptic /image/bin/haptic-controller

# No command runs in this stage, so other platforms need no emulation. The layer that changes with the code comes last.
FROM haproxy:${HAPROXY_BRANCH}
COPY --from=node /usr/local/bin/node /usr/local/bin/
COPY --from=helm /usr/bin/helm /usr/local/bin/
COPY --from=manifests --chown=99:99 /empty /run/haptic
COPY --from=manifests --chown=99:99 /empty /var/lib/haptic
COPY --from=package /image/ /usr/local/
USER 99:99
WORKDIR /var/lib/haptic
# HAProxy's image asks for SIGUSR1, which Node.js takes for a debugger's signal.
STOPSIGNAL SIGTERM
ENTRYPOINT ["haptic"]

# Last, since a new revision makes no new layer.
ARG HAPROXY_BRANCH
ARG VERSION=0.7.0
ARG REVISION=unknown
LABEL org.opencontainers.image.title="HAPTIC" \
  org.opencontainers.image.description="Template-driven HAProxy ingress controller for Kubernetes" \
  org.opencontainers.image.source="https://github.com/haproxy-haptic/haptic" \
  org.opencontainers.image.licenses="Apache-2.0" \
  org.opencontainers.image.version="${VERSION}-haproxy${HAPROXY_BRANCH}" \
  org.opencontainers.image.revision="${REVISION}"
