reservedNames:
  # The names of the first release. All others yield to an operator's own.
  [services, endpointslices, hosts, paths, lists, weights, spares, redirects, ids, global, defaults, frontend, builtin-backends, backends,
    route-maps, router.lua, base-without-routes, base-settings]
