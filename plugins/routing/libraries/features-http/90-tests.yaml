validationTests:
  # Routes come from later libraries, so the library annotations sends the requests.
  features-http-rules:
    description: The steps that answer or change requests are loaded.
    buildsOn: base-without-routes
    assertions:
      - { type: contains, target: haproxy.cfg, pattern: 'lua-load-per-thread \S*features-http\.lua' }
