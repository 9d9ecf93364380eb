templateSnippets:
  # A filter counts a body of unknown length that has not arrived completely. In the frontend it would cost every request time, and in
  # a backend a reload, so such a request passes _relay. Clients must not be able to hide their connection from operators' rules by that.
  features-body-count:
    template: |
      {% if $byteCount(settings.limits.body) === 0 %}
          http-request unset-var(txn.max_body) if !counts-body
          {% if !routing.features.countsInFrontend %}
          http-request set-var(txn.t) str(_relay) if counts-body !{ internal.htx.has_eom } !{ req.hdr(content-length) -m found } !{ var(txn.target) -m beg _ }
          {% elif length(routing.features.programs) > 0 %}
          filter lua.body-limit
          {% endif %}
      {% endif %}
