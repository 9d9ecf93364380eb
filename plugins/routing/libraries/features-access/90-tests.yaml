validationTests:
  # Routes come from later libraries, so the library annotations sends the requests.
  features-access-rules:
    description: Limits have their table, and routes that ask for a firewall are closed without its verdict.
    buildsOn: base-without-routes
    assertions:
      - { type: contains, target: haproxy.cfg, pattern: '^backend _limits\b' }
      - { type: contains, target: haproxy.cfg, pattern: 'http-request (?:deny|return) .*\bwaf-denies\b', needs: { frontend: frontend-routed- } }
