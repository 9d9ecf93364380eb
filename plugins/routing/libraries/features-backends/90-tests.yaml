validationTests:
  # Routes come from later libraries, so the library annotations sends the requests.
  features-backends-rules:
    description: HAProxy reaches the frontend for its own calls by a socket that only it may open.
    buildsOn: base-without-routes
    assertions:
      - { type: contains, target: haproxy.cfg, pattern: '^frontend _internal\b.*\n(?: *#.*\n)* *bind .*\bmode 600\b' }
