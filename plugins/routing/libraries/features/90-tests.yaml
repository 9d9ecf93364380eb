testSettings:
  features: { enforced: null, defaults: null }

validationTests:
  # Routes come from later libraries, so the library annotations sends the requests.
  features-rules:
    description: The frontend runs the steps of a route before it takes its backend, and closes the route if a step fails.
    buildsOn: base-without-routes
    assertions:
      - type: match_order
        needs: { frontend: frontend-routed- }
        target: haproxy.cfg
        patterns: ['lua\.features\b', 'http-request allow if unfinished', 'set-var\(txn\.t\) var\(txn\.target\)', '^ *use_backend ']
