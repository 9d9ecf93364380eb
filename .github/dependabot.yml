version: 2
updates:
  - package-ecosystem: npm
    directory: /
    schedule: { interval: weekly }
    # A hijacked release is usually withdrawn within days.
    cooldown: { default-days: 7 }
    versioning-strategy: increase
    groups:
      small-steps: { update-types: [minor, patch] }
  # Helm is part of the image. The other modules are programs for tests, whose minor releases are chosen by hand.
  - package-ecosystem: gomod
    directory: /tools/kube/modules/helm
    schedule: { interval: weekly }
    cooldown: { default-days: 7 }
  - package-ecosystem: docker
    directory: /
    schedule: { interval: weekly }
  - package-ecosystem: github-actions
    directory: /
    schedule: { interval: monthly }
    cooldown: { default-days: 7 }
    groups:
      actions: { patterns: ['*'] }
